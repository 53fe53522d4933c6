internal import CCrypto

/// RSA signatures for signed tokens (RS256, RS384, RS512).
/// Source: RFC 7518 §3.3, RFC 8017 §8.2.
package enum RSASignature {
    /// The signature algorithm: RSA with SHA-256, SHA-384 or SHA-512.
    package enum Algorithm: String, Sendable, CaseIterable {
        case rs256 = "RS256"
        case rs384 = "RS384"
        case rs512 = "RS512"
    }

    /// Why a message could not be signed.
    package enum Failure: Error, Sendable, Equatable {
        /// The text has no PEM block.
        case notPEM
        /// The key is encrypted, damaged or not an RSA key.
        case notAnRSAKey
    }

    /// Signs a message.
    /// - Parameter pem: The private key, PKCS #1 or PKCS #8, without a passphrase.
    package static func sign(
        _ message: [UInt8], pem: [UInt8], _ algorithm: Algorithm
    ) throws(Failure) -> [UInt8] {
        guard String(decoding: pem, as: UTF8.self).contains("-----BEGIN ") else { throw .notPEM }
        guard let source = BIO_new_mem_buf(pem, Int32(clamping: pem.count)) else { throw .notAnRSAKey }
        defer { BIO_free(source) }
        // Without this callback, libcrypto would ask for the passphrase of an encrypted key on the terminal.
        let key = PEM_read_bio_PrivateKey(source, nil, { _, _, _, _ in -1 }, nil)
        // Errors that stay in libcrypto's queue would be reported by a later call.
        defer { ERR_clear_error() }
        guard let key else { throw .notAnRSAKey }
        defer { EVP_PKEY_free(key) }
        guard EVP_PKEY_get_base_id(key) == EVP_PKEY_RSA, let signing = EVP_MD_CTX_new() else {
            throw .notAnRSAKey
        }
        defer { EVP_MD_CTX_free(signing) }
        let digest =
            switch algorithm {
            case .rs256: EVP_sha256()
            case .rs384: EVP_sha384()
            case .rs512: EVP_sha512()
            }
        var count = 0
        guard EVP_DigestSignInit(signing, nil, digest, nil, key) == 1,
            EVP_DigestSign(signing, nil, &count, message, message.count) == 1
        else { throw .notAnRSAKey }
        var signature = [UInt8](repeating: 0, count: count)
        guard EVP_DigestSign(signing, &signature, &count, message, message.count) == 1 else {
            throw .notAnRSAKey
        }
        return Array(signature.prefix(count))
    }
}
