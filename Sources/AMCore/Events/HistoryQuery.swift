package import AMText

/// The position of a record in the history: by time, then by write order. Its description is the API's
/// cursor.
package struct HistoryPosition: Sendable, Comparable, LosslessStringConvertible {
    /// Since 1970.
    package var milliseconds: Int64
    package var sequence: Int64

    package static let first = HistoryPosition(milliseconds: 0)
    package static let last = HistoryPosition(milliseconds: .max)

    package init(milliseconds: Int64, sequence: Int64 = 0) {
        self.milliseconds = milliseconds
        self.sequence = sequence
    }

    /// The position before all records of a millisecond.
    package init(_ time: Timestamp) {
        self.init(
            milliseconds: min(max(time.seconds, 0), 1 << 50) * 1000 + Int64(time.nanoseconds / 1_000_000))
    }

    package init?(_ text: String) {
        let numbers = text.split(separator: "-", omittingEmptySubsequences: false).map {
            Int64($0, radix: 36)
        }
        guard numbers.count == 2, let milliseconds = numbers[0], let sequence = numbers[1] else { return nil }
        self.init(milliseconds: milliseconds, sequence: sequence)
    }

    package var description: String { String(milliseconds, radix: 36) + "-" + String(sequence, radix: 36) }

    package var time: Timestamp {
        Timestamp(seconds: milliseconds / 1000, nanoseconds: Int32(milliseconds % 1000) * 1_000_000)
    }

    package static func < (a: Self, b: Self) -> Bool {
        (a.milliseconds, a.sequence) < (b.milliseconds, b.sequence)
    }
}

/// Selects records of the history. A record must meet all conditions.
package struct HistoryQuery: Sendable {
    /// The position at which the range begins, inclusive.
    package var start = HistoryPosition.first
    /// The position at which the range ends, exclusive.
    package var end = HistoryPosition.last
    package var kinds = HistoryKind.allCases
    package var matchers: [Matcher] = []
    package var fingerprint: Fingerprint?
    package var receiver: Regexp?
    package var groupKey: String?
    package var isDelivered: Bool?
    /// Selects the delivered notifications that did not reach everybody.
    package var isPartial = false
    /// Applies only to alert records.
    package var isResolved: Bool?
    /// Whether to select all shift records instead of only handovers. An ongoing shift is recorded again at
    /// regular intervals, and these records are its *renewals*.
    package var includesRenewals = false
    /// The maximum number of records per page.
    package var limit = 100
    /// The maximum number of alerts listed per notification.
    package var maxAlerts = HistoryRecord.Notification.maxAlerts

    package init() {}

    /// Whether the query has a condition on alerts.
    package var asksAboutAlerts: Bool { !matchers.isEmpty || fingerprint != nil }

    /// The requested kinds whose records have the fields that the conditions test.
    package var possibleKinds: [HistoryKind] {
        if receiver != nil || groupKey != nil || isDelivered != nil || isPartial {
            return kinds.filter { $0 == .notification }
        }
        return asksAboutAlerts ? kinds.filter { ![.config, .node, .shift].contains($0) } : kinds
    }

    /// Whether a silence is relevant to the query, or is an acknowledgement that may have covered one of its
    /// alerts. `UnrelatedAcknowledgements` finds those that did not.
    package func mayConcern(_ silence: Silence) -> Bool {
        if concerns(silence) { return true }
        guard silence.isAcknowledgement, fingerprint.map(silence.leavesOut) != true else { return false }
        return silence.matcherSets.compactMap(\.allUsable).contains { set in
            set.filter { $0.op == .equal }.allSatisfy { own in
                matchers.allSatisfy { !$0.name.sameBytes(as: own.name) || $0.matches(own.value) }
            }
        }
    }

    /// Whether a silence is relevant to the query: it matches the labels in the query's `=` matchers, or the
    /// query's matchers select the label values in one of its matcher sets. A fingerprint selects no silence.
    func concerns(_ silence: Silence) -> Bool {
        if fingerprint != nil { return false }
        return silence.matches(LabelSet(matchers.filter { $0.op == .equal }.map { Label($0.name, $0.value) }))
            || silence.matcherSets.contains { set in matchers.allSatisfy { Self.selects($0, set) } }
    }

    /// Whether the query's matcher `wanted` selects a matcher set of a silence. For example, `job=~"a|b"`
    /// selects a silence with `job="a"`, and `job="a"` selects a silence with `job=~"a|b"`.
    private static func selects(_ wanted: Matcher, _ set: [SilenceMatcher]) -> Bool {
        let named = (set.allUsable ?? []).filter { $0.name.sameBytes(as: wanted.name) }
        if wanted.op == .equal, named.contains(where: { $0.op == .regexp }) {
            return named.allSatisfy { $0.matches(wanted.value) }
        }
        return wanted.matches(named.first { $0.op == .equal }?.value ?? "")
    }
}

package struct HistoryPage: Sendable {
    /// The newest comes first.
    package var records: [HistoryRecord] = []
    /// The `end` of the query for the next page, or nil if this is the last one.
    package var next: HistoryPosition?
    /// The period in which matching records may have been lost to file damage, or nil if none are missing.
    package private(set) var missing: ClosedRange<Timestamp>?

    package init() {}

    package mutating func extendMissing(_ span: ClosedRange<Timestamp>) {
        let known = missing ?? span
        missing = min(known.lowerBound, span.lowerBound)...max(known.upperBound, span.upperBound)
    }
}

/// Why the history cannot be read or written.
package struct HistoryFailure: Error, Sendable, Equatable {
    package var text: String

    package init(_ text: String) { self.text = text }
}
