internal import AMText

/// The limit on all alerts, for the metrics and the status.
package struct AlertLimitStatus: Sendable, Equatable {
    /// The current limit, or 0 for no limit.
    package var limit = 0
    /// How much of the limit the stored alerts use, or 0 if there is no limit. A large alert counts several
    /// times.
    package var used = 0
    /// Rejections since startup. An alert counts each time that it is received.
    package var refused: UInt64 = 0
    /// The first few alertnames that were rejected. Cleared when the rejections have stopped.
    package var rejectedNames: [String] = []
    /// Whether stored alerts were recently dropped to break a crash loop (`SafeStart`), and whether the limit
    /// is lowered because of that.
    package var isAfterSafeStart = false
    package var isLowered = false

    package var warnings: [String] {
        var all: [String] = []
        if isAfterSafeStart {
            let rest =
                isLowered
                ? " and has a lower limit on all alerts for a while; check the memory limit"
                : "; find out what has ended them"
            all.append(
                "safe start: several starts did not last, so this one left out the stored alerts" + rest)
        }
        if !rejectedNames.isEmpty {
            let names = rejectedNames.map { Quote.quote($0) }.joined(separator: ", ")
            all.append(
                "the limit of \(limit) alerts is reached: new alerts of the names that have most are "
                    + "refused, such as \(names)")
        }
        return all
    }
}
