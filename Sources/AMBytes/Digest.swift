internal import CCrypto

/// Digests, computed by the system's libcrypto.
package enum Digest {
    /// MD5 (16 bytes), for names and change detection, never for secrets.
    /// Source: RFC 1321.
    package static func md5(_ bytes: UnsafeRawBufferPointer) -> [UInt8] { digest(bytes, 16, EVP_md5()) }

    /// SHA-1 (20 bytes).
    /// Source: RFC 3174.
    package static func sha1(_ bytes: UnsafeRawBufferPointer) -> [UInt8] { digest(bytes, 20, EVP_sha1()) }

    /// SHA-256 (32 bytes).
    /// Source: FIPS 180-4.
    package static func sha256(_ bytes: UnsafeRawBufferPointer) -> [UInt8] { digest(bytes, 32, EVP_sha256()) }

    package static func md5(_ bytes: [UInt8]) -> [UInt8] { bytes.withUnsafeBytes { md5($0) } }

    package static func sha1(_ bytes: [UInt8]) -> [UInt8] { bytes.withUnsafeBytes { sha1($0) } }

    package static func sha256(_ bytes: [UInt8]) -> [UInt8] { bytes.withUnsafeBytes { sha256($0) } }

    /// SHA-256 of the text's UTF-8.
    package static func sha256(_ text: String) -> [UInt8] { sha256(Array(text.utf8)) }

    /// HMAC with SHA-256 (32 bytes).
    /// Source: RFC 2104.
    package static func hmacSHA256(key: [UInt8], message: [UInt8]) -> [UInt8] {
        hmac(EVP_sha256(), 32, key, message)
    }

    /// HMAC with MD5 (16 bytes), for SMTP authentication with CRAM-MD5.
    /// Source: RFC 2104, RFC 2195.
    package static func hmacMD5(key: [UInt8], message: [UInt8]) -> [UInt8] {
        hmac(EVP_md5(), 16, key, message)
    }

    private static func hmac(
        _ algorithm: OpaquePointer?, _ length: Int, _ key: [UInt8], _ message: [UInt8]
    ) -> [UInt8] {
        var out = [UInt8](repeating: 0, count: length)
        var count: UInt32 = 0
        // An empty array may be passed as a null pointer, which libcrypto takes to mean "reuse the previous
        // key".
        let padded = key.isEmpty ? [0] : key
        let made = HMAC(algorithm, padded, Int32(clamping: key.count), message, message.count, &out, &count)
        precondition(made != nil && count == length, "libcrypto computes HMAC with MD5 and SHA-256")
        return out
    }

    /// Whether both are equal. The time taken does not reveal where they differ.
    package static func equalInConstantTime(_ a: [UInt8], _ b: [UInt8]) -> Bool {
        a.count == b.count && CRYPTO_memcmp(a, b, a.count) == 0
    }

    private static func digest(
        _ bytes: UnsafeRawBufferPointer, _ length: Int, _ algorithm: OpaquePointer?
    ) -> [UInt8] {
        var out = [UInt8](repeating: 0, count: Int(EVP_MAX_MD_SIZE))
        var count: UInt32 = 0
        let made = EVP_Digest(bytes.baseAddress, bytes.count, &out, &count, algorithm, nil)
        precondition(made == 1 && Int(count) == length, "libcrypto computes MD5, SHA-1 and SHA-256")
        out.removeLast(out.count - length)
        return out
    }
}
