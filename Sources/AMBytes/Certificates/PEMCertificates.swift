internal import CCrypto

/// Reads and writes certificates in PEM text, like Go's `CertPool.AppendCertsFromPEM`: skips blocks of
/// another type, blocks with headers and certificates that cannot be parsed.
package enum PEMCertificates {
    private static let begin = Array("-----BEGIN CERTIFICATE-----".utf8)
    private static let end = Array("-----END CERTIFICATE-----".utf8)

    /// Returns each certificate that can be parsed, in DER format.
    package static func der(in text: [UInt8]) -> [[UInt8]] { blocks(in: text).filter(isCertificate) }

    /// Whether the bytes are exactly one DER certificate. This check is the slow part of `der(in:)`.
    package static func isCertificate(_ der: [UInt8]) -> Bool { ParsedCertificate(der) != nil }

    /// Returns the Base64-decoded content of each `CERTIFICATE` block, without checking that it is a
    /// certificate.
    package static func blocks(in text: [UInt8]) -> [[UInt8]] {
        var found: [[UInt8]] = []
        var content: [UInt8]?
        for line in text.split(whereSeparator: { $0 == 0x0A || $0 == 0x0D }) {
            let bare = trimmed(line)
            if bare.elementsEqual(begin) {
                content = []
            } else if bare.elementsEqual(end) {
                if let whole = content, let der = decoded(whole) { found.append(der) }
                content = nil
            } else {
                content?.append(contentsOf: bare)
            }
        }
        return found
    }

    /// Converts certificates from DER to PEM.
    package static func text(_ certificates: [[UInt8]]) -> [UInt8] {
        var out: [UInt8] = []
        for der in certificates {
            out += begin + [0x0A]
            let digits = Array(Base64.standard.encode(der).utf8)
            for start in stride(from: 0, to: digits.count, by: 64) {
                out += digits[start..<min(start + 64, digits.count)] + [0x0A]
            }
            out += end + [0x0A]
        }
        return out
    }

    private static func decoded(_ digits: [UInt8]) -> [UInt8]? {
        try? Base64.standard.decode(String(decoding: digits, as: UTF8.self))
    }

    private static func trimmed(_ line: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        var line = line
        while let last = line.last, last <= 0x20 { line.removeLast() }
        while let first = line.first, first <= 0x20 { line.removeFirst() }
        return line
    }
}

/// A certificate in libcrypto's form, which is freed with this object.
final class ParsedCertificate {
    let raw: OpaquePointer

    /// Parses DER; nil if it is not a certificate or if bytes follow it.
    init?(_ der: [UInt8]) {
        // Errors that stay in libcrypto's queue would be reported by a later call.
        defer { ERR_clear_error() }
        let parsed = der.withUnsafeBufferPointer { buffer -> OpaquePointer? in
            guard let start = buffer.baseAddress else { return nil }
            var next: UnsafePointer<UInt8>? = start
            guard let made = d2i_X509(nil, &next, buffer.count) else { return nil }
            guard next == start + buffer.count else {
                X509_free(made)
                return nil
            }
            return made
        }
        guard let parsed else { return nil }
        raw = parsed
    }

    deinit { X509_free(raw) }
}
