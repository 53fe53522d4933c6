internal import AMModel
internal import AMText

/// Tracks which recipients have received the email about a group, across all attempts.
///
/// A retry is rendered again, so it may have newer annotations or fewer alerts. It still counts as the same
/// email, which goes only to the remaining recipients. After a change such as an added or resolved alert, it
/// counts as a new email, which goes to all of them.
struct MailProgress: Sendable {
    /// How long to retry recipients that the server rejects temporarily. During this time the notification
    /// counts as failed, so the group cannot drop its resolved alerts.
    static let maxWait = GoDuration.hours(4)

    /// What an email says about an alert.
    private struct Fact: Sendable, Hashable {
        var alert: Fingerprint
        var startsAt: Timestamp
        var isResolved: Bool
    }

    var reached: Set<String> = []
    /// The recipients that are not tried again, with the reason.
    var refused: [String: String] = [:]
    private(set) var lastAttempt: Timestamp
    private let firstAttempt: Timestamp
    private var facts: Set<Fact>
    /// The reason of the notification if it is a special one, such as an escalation, and otherwise nil. If it
    /// changes, the email counts as new even if its alerts are the same.
    private var specialReason: NotifyReason?
    /// When sending to all recipients last started. `repeat_interval` is measured from this time.
    private var begun: Timestamp

    init(_ notification: Notification, at now: Timestamp) {
        (firstAttempt, lastAttempt, begun) = (now, now, now)
        facts = Set(
            notification.alerts.map {
                Fact(alert: $0.fingerprint, startsAt: $0.startsAt, isResolved: $0.isResolved)
            })
        let usual: [NotifyReason] = [
            .firstNotification, .newAlertsAdded, .someAlertsResolved, .allAlertsResolved,
            .repeatIntervalElapsed,
        ]
        specialReason = usual.contains(notification.reason) ? nil : notification.reason
    }

    /// Begins another attempt. If the email is new or `repeat_interval` has elapsed, it goes to all
    /// recipients.
    mutating func resume(_ notification: Notification, at now: Timestamp) {
        let next = MailProgress(notification, at: now)
        let isNews = !next.facts.isSubset(of: facts) || next.specialReason != specialReason
        if isNews || now - begun >= notification.repeatInterval { (reached, refused, begun) = ([], [:], now) }
        (facts, specialReason, lastAttempt) = (next.facts, next.specialReason, now)
    }

    /// The number of alerts and addresses that it holds.
    var size: Int { facts.count + reached.count + refused.count }

    func isOverdue(at now: Timestamp) -> Bool { now - firstAttempt >= Self.maxWait }

    func hasReached(anyOf recipients: [String]) -> Bool { recipients.contains { reached.contains($0) } }

    /// Returns the recipients that still need the email. Until one recipient has it, returns all of them.
    func waiting(among recipients: [String]) -> [String] {
        guard hasReached(anyOf: recipients) else { return recipients }
        return recipients.filter { !reached.contains($0) && refused[$0] == nil }
    }

    /// Describes the rejected recipients, or returns nil if there are none.
    func unreached(among recipients: [String]) -> String? {
        let named = recipients.compactMap { address in refused[address].map { "\(address) (\($0))" } }
        guard !named.isEmpty else { return nil }
        return "the mail did not reach \(named.count) of \(recipients.count) recipients: "
            + named.joined(separator: ", ")
    }
}
