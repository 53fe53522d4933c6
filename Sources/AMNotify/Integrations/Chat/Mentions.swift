/// Whom a message mentions: the result of the template `mentions`.
struct Mentions {
    /// The maximum number of IDs, which is DingTalk's limit.
    private static let maxCount = 50
    /// The maximum total size of the IDs, in bytes, so that they leave space for the message.
    private static let maxBytes = 1_500

    /// The id that stands for everybody.
    static let everybody = "all"

    /// The IDs in the order in which they were given. Duplicates and IDs with markup characters are omitted.
    private(set) var ids: [String] = []
    /// The number of ids that are invalid or beyond the limits.
    private(set) var leftOut = 0

    init() {}

    /// - Parameter text: Ids, separated by commas.
    init(_ text: String, where isUsable: (String) -> Bool) {
        var remaining = Self.maxBytes
        for id in text.commaSeparated where !ids.contains(id) {
            let isValid = id.allSatisfy {
                $0.isASCII && ($0.isLetter || $0.isNumber || "_-+.:@=/".contains($0))
            }
            guard isValid, isUsable(id), ids.count < Self.maxCount, id.utf8.count <= remaining else {
                leftOut += 1
                continue
            }
            ids.append(id)
            remaining -= id.utf8.count
        }
    }

    var hasEverybody: Bool { ids.contains(Self.everybody) }
    var people: [String] { ids.filter { $0 != Self.everybody } }

    /// Returns the mentions as one line. `mention` formats one ID in the service's syntax.
    func line(_ mention: (String) -> String) -> String { ids.map(mention).joined(separator: " ") }

    /// Whether an id begins with `+`, or has the form of a mobile number in China.
    static func isPhoneNumber(_ id: String) -> Bool {
        id.hasPrefix("+") || id.utf8.count == 11 && id.hasPrefix("1") && id.allSatisfy(\.isNumber)
    }
}
