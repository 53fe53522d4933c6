/// Formats the value of a label for an SMS or a call.
struct LabelWording {
    /// The maximum length of a value, in Unicode scalars. A URL may be twice as long.
    private static let maxLength = 100

    let isSpoken: Bool

    /// The value, shortened. If another value would then read the same, as two ports of one host do in a
    /// call, the part in which they differ is added.
    func words(for value: String, among values: [String]) -> String {
        let short = shortened(value)
        let alike = Set(values.filter { $0 == value || shortened($0) == short })
        guard alike.count > 1 else { return short }
        func parts(_ text: String) -> [Substring] { text.split { !$0.isLetter && !$0.isNumber }.suffix(32) }
        let (own, all) = (parts(value), alike.map(parts))
        let sameEnd =
            (0..<own.count).last { count in all.allSatisfy { $0.suffix(count) == own.suffix(count) } } ?? 0
        func end(_ parts: [Substring], _ count: Int) -> String {
            parts.dropLast(sameEnd).suffix(count).map {
                isSpoken && $0.count > 8 ? $0.suffix(4) : $0.suffix(20)
            }
            .joined(separator: " ")
        }
        let count = (1..<5).first { count in Set(all.map { end($0, count) }).count == all.count } ?? 5
        return "\(short) with \(end(own, count))"
    }

    /// A URL that is not shown whole is reduced to its host, which says what a probe was for.
    func shortened(_ value: String) -> String {
        var text = value
        if ["http://", "https://"].contains(where: value.hasPrefix),
            isSpoken || value.unicodeScalars.count > 2 * Self.maxLength
        {
            let authority = value.drop { $0 != "/" }.dropFirst(2).prefix { !"/?#".contains($0) }
            text = String(authority.split(separator: "@").last ?? "")
        }
        if isSpoken { text = SpokenText.of(String(text.unicodeScalars.prefix(4 * Self.maxLength))) }
        return PageSummary.line(text, limit: Self.maxLength, urlAllowance: Self.maxLength)
    }
}
