internal import AMText

/// Warnings for operators, each with the time at which its cause was last seen.
struct RecentWarnings: Sendable {
    private var seen: [String: SteadyTime] = [:]
    private static let most = 64

    /// Records that the cause of a warning was seen. Returns whether the warning is new.
    mutating func add(_ sentence: String, at now: SteadyTime, forgetting oldest: SteadyTime) -> Bool {
        if let before = seen[sentence] {
            seen[sentence] = now
            return before < oldest
        }
        seen = seen.filter { $0.value >= oldest }
        guard seen.count < Self.most else { return false }
        seen[sentence] = now
        return true
    }

    /// Returns the warnings whose cause was seen since `moment`, sorted.
    func all(since moment: SteadyTime) -> [String] {
        seen.filter { $0.value >= moment }.map(\.key).sorted()
    }
}
