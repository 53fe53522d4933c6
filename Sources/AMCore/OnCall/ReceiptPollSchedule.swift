package import AMText

/// Schedules a node's requests about Pushover receipts, one request at a time. A receipt identifies a message
/// that keeps sounding an alarm until somebody presses its button.
///
/// A receipt is polled until its message is acknowledged or has expired. If the alarm is no longer needed,
/// the receipt is cancelled, so that alarms do not pile up. It is then polled once more, so that a late
/// button press is not lost.
package struct ReceiptPollSchedule: Sendable {
    /// How a request has ended.
    package enum Outcome: Sendable, Equatable {
        /// The service responded, and nobody has pressed the button.
        case responded
        /// The press has been dealt with, the message has expired, or the service does not know it.
        case over
        /// Somebody has pressed the button, but the acknowledgement could not be stored yet.
        case pressWaits
        /// With the retry delay that the service asked for, or zero.
        case failed(retryAfter: GoDuration)
    }

    /// The polling interval of a receipt.
    package static let interval = GoDuration.seconds(10)
    /// The maximum backoff after failed polls, unless the service asks for more.
    private static let maxPause = GoDuration.minutes(1)
    /// The maximum number of attempts to cancel a receipt.
    private static let maxCancellations = 5
    /// The maximum number of receipts that are followed at a time. The others wait, and the newest is
    /// admitted first.
    package static let maxFollowed = 500

    private struct Followed: Sendable {
        var nextRead: SteadyTime
        var pause = ReceiptPollSchedule.interval
        /// The remaining attempts to cancel the receipt, or nil while it is wanted.
        var cancellationsLeft: Int?
        /// When to cancel it, or nil if not before the next poll.
        var cancelAt: SteadyTime?
    }

    private var followed: [ButtonReceipt: Followed] = [:]
    /// The receipts that need no more requests, but are still in the notification log.
    private var finished: Set<ButtonReceipt> = []

    package init() {}

    /// The integrations of the receipts that are followed.
    package var integrations: Set<IntegrationID> {
        // any order, they end up in a set
        Set(followed.keys.map(\.integration))
    }

    /// Leaves the receipts of an integration to another node.
    package mutating func forget(_ integration: IntegrationID) {
        // any order, it stays a dictionary
        followed = followed.filter { $0.key.integration != integration }
    }

    /// Starts to poll the new receipts in the notification log, and schedules the cancellation of those whose
    /// alarm is no longer needed.
    /// - Parameter canAsk: Whether the node knows the URL and the token of an integration.
    package mutating func review(_ view: AlertmanagerView, at now: Now, canAsk: (IntegrationID) -> Bool) {
        let logged = ButtonReceipt.all(in: view, at: now.wall)
        finished.formIntersection(logged.map(\.receipt))
        // any order, it stays a dictionary
        followed = followed.filter { !$0.key.isTooOld(at: now.wall) }
        let new = logged.map(\.receipt).filter {
            followed[$0] == nil && !finished.contains($0) && canAsk($0.integration)
        }
        for receipt in new.sorted(by: { $0.sentAt > $1.sentAt }).prefix(Self.maxFollowed - followed.count) {
            followed[receipt] = Followed(nextRead: now.steady)
        }
        let current = Set(logged.filter(\.isCurrent).map(\.receipt))
        // any order, each is decided by itself
        for (receipt, state) in followed where state.cancellationsLeft == nil {
            if current.contains(receipt), receipt.isWanted(in: view, at: now.wall) { continue }
            followed[receipt]?.cancellationsLeft = Self.maxCancellations
            followed[receipt]?.cancelAt = now.steady
        }
    }

    /// The request to make next, and when. Cancellations come first, even before polls that are overdue.
    package var next: (request: ReceiptRequest, at: SteadyTime)? {
        let first = followed.min { a, b in
            if (a.value.cancelAt == nil) != (b.value.cancelAt == nil) { return a.value.cancelAt != nil }
            return (a.value.cancelAt ?? a.value.nextRead, a.key.id) < (
                b.value.cancelAt ?? b.value.nextRead, b.key.id
            )
        }
        return first.map { receipt, state in
            state.cancelAt.map { (.cancel(receipt), $0) } ?? (.read(receipt), state.nextRead)
        }
    }

    package mutating func reschedule(after outcome: Outcome, of request: ReceiptRequest, at now: SteadyTime) {
        guard var state = followed.removeValue(forKey: request.receipt) else { return }
        state.nextRead = now + Self.interval
        switch (request, outcome) {
        case (.cancel, .failed(let retryAfter)):
            (state.cancellationsLeft, state.cancelAt) = (state.cancellationsLeft.map { $0 - 1 }, nil)
            state.nextRead = now + max(Self.interval, retryAfter)
        case (.cancel, _): (state.cancellationsLeft, state.cancelAt) = (0, nil)
        case (.read, .failed(let retryAfter)):
            state.nextRead = now + max(state.pause, retryAfter)
            state.pause = min(state.pause * 2, Self.maxPause)
        case (.read, .pressWaits): state.pause = Self.interval
        case (.read, .responded) where state.cancellationsLeft != 0:
            state.pause = Self.interval
            if state.cancellationsLeft != nil { state.cancelAt = now }
        case (.read, .responded), (.read, .over):
            finished.insert(request.receipt)
            return
        }
        followed[request.receipt] = state
    }
}
