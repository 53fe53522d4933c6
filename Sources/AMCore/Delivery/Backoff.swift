package import AMText

/// How long an integration waits before another attempt: half a second at first, then 1.5 times as long after
/// each failure, up to a minute. Each delay is randomised by up to half of it in both directions.
/// Source: notify/notify.go RetryStage over cenkalti/backoff's ExponentialBackOff.
package enum Backoff {
    /// The delay before an attempt. The first attempt has none.
    /// - Parameters:
    ///   - attempt: counted from 1.
    ///   - fraction: a random number from 0 up to, not including, 1.
    package static func delay(beforeAttempt attempt: Int, fraction: Double, _ limits: Limits) -> GoDuration {
        guard attempt > 1 else { return .zero }
        let longest = Double(limits.longestRetry.nanoseconds)
        var interval = Double(limits.firstRetry.nanoseconds)
        for _ in 2..<attempt {
            // The interval stays at its maximum, so the loop is short for any number of attempts.
            guard interval < longest else { break }
            interval = interval >= longest / 1.5 ? longest : Double(Int64(interval * 1.5))
        }
        return GoDuration(nanoseconds: Int64(interval / 2 + fraction * (interval + 1)))
    }
}
