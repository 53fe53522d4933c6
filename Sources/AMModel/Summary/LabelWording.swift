/// Formats the value of a label for an SMS or a call.
struct LabelWording {
    /// The maximum length of a value, in Unicode scalars. A URL may be twice as long.
    private static let maxLength = 100

    let isSpoken: Bool

    /// Returns the shortened value. If another of `values` shortens to the same text, the part in which they
    /// differ is appended. For example, a call omits ports, so `db1:9100` next to `db1:9200` becomes `db1
    /// with 9100`.
    func text(for value: String, among values: [String]) -> String {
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

    /// Shortens a value to one line. A URL that is spoken or too long is reduced to its host, which usually
    /// identifies the probed target.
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
