import AMBytes
import AMCore
import AMMessages
import AMText

@testable import AMStore

/// Files from editors, other programs and broken disks.
enum Saved {
    /// Reads text in any encoding. Valid UTF-8 is also tested as UTF-16.
    static func text(_ input: [UInt8]) {
        if let lines = try? FileText.lines(input) {
            must(String(validating: lines, as: UTF8.self) != nil, "the text of a file is UTF-8")
        }
        for padding in [SecretFileText.Padding.whiteSpace, .lineEnds] {
            let secret = SecretFileText.trimmed(input, of: padding)
            must(secret.utf8.last != 0x0A, "a secret does not end with a line feed")
        }
        guard let text = String(validating: input, as: UTF8.self), !input.contains(0) else { return }
        var wide: [UInt8] = [0xFF, 0xFE]
        for unit in text.utf16 { wide += [UInt8(truncatingIfNeeded: unit), UInt8(unit >> 8)] }
        must(FileText.unmarked(wide) == input, "a text is the same in UTF-16")
    }

    /// The `silences` and `nflog` files of Alertmanager, intact or damaged.
    static func state(_ input: [UInt8]) {
        check(input) { try? ClusterCodec.decodeSilences($0).count }
        check(input) { try? ClusterCodec.decodeLogEntries($0).count }
    }

    private static func check(_ input: [UInt8], _ count: ([UInt8]) -> Int?) {
        let search = RecordSearch(input) { count($0) == 1 }
        // Of several records with the same id, only the last one counts.
        must(count(search.records).map { $0 <= search.kept } == true, "the found records can be decoded")
        if let whole = count(input) {
            must(search.lost == 0 && search.kept >= whole, "an intact file loses no record")
        }
    }

    /// Certificates in PEM or DER.
    static func certificates(_ input: [UInt8]) {
        let found = PEMCertificates.der(in: input)
        must(PEMCertificates.der(in: PEMCertificates.text(found)) == found, "encoded certificates are found")
        let authorities = CertificateAuthorities(found + [input])
        for role in [CertificateAuthorities.Role.server, .client] {
            _ = authorities.problem(with: found, of: role)
            _ = authorities.problem(with: [input] + found, of: role)
        }
    }
}
