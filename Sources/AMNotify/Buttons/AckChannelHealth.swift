package import AMText

/// Tracks whether this node can receive presses of the acknowledge button from one Slack app, Telegram bot or
/// Pushover account (a "channel"), and when to retry after a failure.
package struct AckChannelHealth: Sendable {
    /// The maximum backoff between two attempts, unless the service asks for more.
    package static let maxPause = GoDuration.minutes(1)
    /// How long a channel must be broken before the status shows a warning.
    package static let patience = GoDuration.minutes(1)
    /// The maximum length of an error message, in Unicode scalars.
    package static let maxCauseLength = 300

    /// The first failure since the last success.
    package private(set) var brokenSince: SteadyTime?
    /// Whether a request has succeeded since the last failure.
    package private(set) var hasSucceeded = false
    private var pause = ExponentialBackoff()
    /// The last error message. Empty if the channel works.
    package private(set) var cause = ""

    package init() {}

    /// False from the first failure to the next success.
    package var isUp: Bool { brokenSince == nil }

    package mutating func succeeded() {
        self = AckChannelHealth()
        hasSucceeded = true
    }

    /// Records a failure and returns the delay before the next attempt.
    /// - Parameters:
    ///   - cause: The error message. It must contain no secrets.
    ///   - retryAfter: The delay that the service has asked for.
    package mutating func failed(_ cause: String, at now: SteadyTime, retryAfter: GoDuration = .zero)
        -> GoDuration
    {
        (brokenSince, hasSucceeded) = (brokenSince ?? now, false)
        self.cause = VisibleText.line(Truncate.runes(cause, Self.maxCauseLength).text)
        return pause.next(atLeast: retryAfter)
    }

    /// Returns the warning for the status, or nil if the channel works or has only just failed.
    /// - Parameter name: The first integration that uses the channel, such as `team/slack[0]`.
    package func warning(about name: String, at now: SteadyTime) -> String? {
        guard let brokenSince, now - brokenSince >= Self.patience else { return nil }
        return "the buttons of \(name) do not reach this node: \(cause)"
    }
}

/// Exponential backoff for consecutive failures. It starts at one second and doubles, up to
/// `AckChannelHealth.maxPause`.
struct ExponentialBackoff: Sendable {
    private var nextDelay = GoDuration.seconds(1)

    /// - Parameter asked: The pause that the service has asked for.
    mutating func next(atLeast asked: GoDuration) -> GoDuration {
        defer { nextDelay = min(nextDelay * 2, AckChannelHealth.maxPause) }
        return max(nextDelay, min(asked, DeliveryAttempt.maxPause))
    }
}
