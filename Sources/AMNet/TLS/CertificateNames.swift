import AMBytes
import AMSystem
import NIOCore
import NIOSSL

/// The names that a certificate is valid for.
struct CertificateNames {
    private var domains: [String] = []
    private var addresses: [IPAddress] = []
    private var addressTexts: [String] = []

    /// No names.
    init() {}

    /// The subject alternative names of a certificate; the common name does not count.
    init(_ certificate: NIOSSLCertificate) {
        for name in certificate._subjectAlternativeNames() {
            switch name.nameType {
            case .dnsName: domains.append(String(decoding: name.contents, as: UTF8.self))
            case .ipAddress:
                let bytes = ByteBuffer(bytes: name.contents)
                let text = (try? NIOCore.SocketAddress(packedIPAddress: bytes, port: 0))?.ipAddress ?? ""
                guard let address = IPAddress(text) else { continue }
                addresses.append(address)
                addressTexts.append(text)
            default: break
            }
        }
    }

    /// Names for a test.
    init(domains: [String], addresses: [String]) {
        self.domains = domains
        self.addresses = addresses.compactMap { IPAddress($0) }
        addressTexts = addresses
    }

    /// The names as OpenSSL lists them: `DNS:a.test, IP Address:127.0.0.1`.
    var text: String {
        (domains.map { "DNS:" + $0 } + addressTexts.map { "IP Address:" + $0 }).joined(separator: ", ")
    }

    /// Whether one of the names matches this name or address. A `*` matches the whole first label of a name.
    func cover(_ expected: String) -> Bool {
        if let address = IPAddress(expected) { return addresses.contains(address) }
        let wanted = Self.parts(expected)
        guard !wanted.contains(where: \.isEmpty) else { return false }
        return domains.contains { domain in
            let parts = Self.parts(domain)
            guard parts.count == wanted.count else { return false }
            return zip(parts, wanted).enumerated().allSatisfy { index, pair in
                pair.0.elementsEqual(pair.1) || index == 0 && parts.count > 1 && pair.0.elementsEqual([0x2A])
            }
        }
    }

    /// The labels of a name in lower case; a final dot is ignored.
    private static func parts(_ name: String) -> [[UInt8]] {
        let bytes = name.utf8.map { (0x41...0x5A).contains($0) ? $0 | 0x20 : $0 }
        let bare = bytes.last == 0x2E ? bytes.dropLast() : bytes[...]
        return bare.split(separator: 0x2E, omittingEmptySubsequences: false).map { Array($0) }
    }
}
