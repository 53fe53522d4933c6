internal import AMText

/// The addresses in the headers `Cc` and `Bcc` of an email.
struct MailCopies {
    /// A copy that was not sent.
    struct Failure: Sendable {
        let address: String
        let reason: String
    }

    private var all: [String] = []
    /// The parts of the headers that are not addresses.
    private(set) var invalid: [Failure] = []

    init(_ headers: [EmailMessage.Header]) {
        for header in headers.filter({ $0.name == "Cc" }) + headers.filter({ $0.name == "Bcc" }) {
            if let found = try? MailAddressList.addresses(in: header.value) {
                all += found
                continue
            }
            // The list may come from the labels of many alerts, so one bad part must not cost the other copies.
            for part in header.value.commaSeparated {
                do throws(MailAddressList.Corruption) {
                    all += try MailAddressList.addresses(in: part)
                } catch {
                    invalid.append(
                        Failure(address: part, reason: "parse '\(header.name)' addresses: \(error.text)"))
                }
            }
        }
    }

    /// Each address once, without those that get the email anyway. Case is ignored, as mail servers do.
    func addresses(besides recipients: [String]) -> [String] {
        var seen: Set<String> = Set(recipients.map { $0.lowercased() })
        return all.filter { seen.insert($0.lowercased()).inserted }
    }
}
