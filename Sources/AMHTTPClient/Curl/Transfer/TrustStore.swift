import AMBytes
import CCurl

/// One set of CAs, which all connections that trust it share. Used only on the client's thread.
final class TrustStore {
    let authorities: OpaquePointer
    /// The first certificate that can be parsed, in PEM, or nil if there is none.
    let sample: [UInt8]?

    /// Creates a store from DER certificates. Fails if libcurl does not use OpenSSL.
    fileprivate init?(_ certificates: [[UInt8]]) {
        guard let authorities = am_authorities_new() else { return nil }
        for der in certificates { am_authorities_add(authorities, der, der.count) }
        self.authorities = authorities
        sample = certificates.first(where: PEMCertificates.isCertificate).map { PEMCertificates.text([$0]) }
    }

    deinit { am_authorities_free(authorities) }
}

/// Makes one store for each set of CAs, even if hundreds of receivers name it.
struct TrustStores {
    private struct Entry {
        let text: [UInt8]
        weak var store: TrustStore?
    }

    private var entries: [Entry] = []

    /// Returns the store for the certificates in PEM data, or nil if libcurl does not use OpenSSL.
    mutating func store(of text: [UInt8]) -> TrustStore? {
        entries.removeAll { $0.store == nil }
        if let known = entries.first(where: { $0.text.hasSameBytes(as: text) }) { return known.store }
        let store = TrustStore(PEMCertificates.blocks(in: text))
        entries.append(Entry(text: text, store: store))
        return store
    }
}
