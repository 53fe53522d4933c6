/// Resolves old names of time zones, such as `Asia/Calcutta` and `US/Eastern`. Debian 13 and Ubuntu 24.04
/// install no files for them, but list them as links in `tzdata.zi`. That file is read the first time a zone
/// has no file of its own.
final class ZoneLinks: Sendable {
    /// Names that some releases of tzdata list as zones, and others as these links.
    /// Source: tzdata 2024b, file backward.
    private static let systemV = [
        "CET": "Europe/Brussels", "CST6CDT": "America/Chicago", "EET": "Europe/Athens",
        "EST": "America/Panama", "EST5EDT": "America/New_York", "HST": "Pacific/Honolulu",
        "MET": "Europe/Brussels", "MST": "America/Phoenix", "MST7MDT": "America/Denver",
        "PST8PDT": "America/Los_Angeles", "WET": "Europe/Lisbon",
    ]
    /// The maximum length of a chain of links that is followed.
    private static let maxChainLength = 8

    private let source: @Sendable () -> [UInt8]?
    /// Targets by name, or nil if not read yet.
    private let known = ConditionLock<[String: String]?>(nil)

    /// - Parameter source: Reads `tzdata.zi`.
    init(source: @escaping @Sendable () -> [UInt8]?) { self.source = source }

    /// The zone that a name stands for, or nil if it is no link.
    func target(of name: String) -> String? {
        let links = known.withLock { $0 } ?? load()
        guard var target = links[name] else { return nil }
        for _ in 1..<Self.maxChainLength { target = links[target] ?? target }
        return target
    }

    /// Source: zic(8); a link is the line `L TARGET NAME`.
    private func load() -> [String: String] {
        var links = Self.systemV
        guard let text = source() else { return links }
        for line in text.split(separator: UInt8(ascii: "\n")) where line.first == UInt8(ascii: "L") {
            let fields = line.split { $0 <= UInt8(ascii: " ") }.map { String(decoding: $0, as: UTF8.self) }
            if fields.count >= 3 { links[fields[2]] = fields[1] }
        }
        known.withLock { $0 = links }
        return links
    }
}
