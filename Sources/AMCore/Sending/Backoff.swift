package import AMText

/// How long it takes until a failed attempt is followed by the next.
package enum Backoff {
    /// The delay before an attempt of a delivery that has no queue. The first attempt has no delay, and the
    /// second waits half a second. Each further delay is 1.5 times as long, up to a minute. Random jitter
    /// changes each delay by up to 50%.
    /// Source: notify/notify.go RetryStage over cenkalti/backoff's ExponentialBackOff.
    /// - Parameters:
    ///   - attempt: Counted from 1.
    ///   - fraction: A random number in `0..<1`.
    package static func delay(beforeAttempt attempt: Int, fraction: Double, _ limits: Limits) -> GoDuration {
        guard attempt > 1 else { return .zero }
        let maxInterval = Double(limits.maxRetryDelay.nanoseconds)
        var interval = Double(limits.firstRetry.nanoseconds)
        for _ in 2..<attempt {
            // The interval stays at its maximum, so the loop is short for any number of attempts.
            guard interval < maxInterval else { break }
            interval = interval >= maxInterval / 1.5 ? maxInterval : Double(Int64(interval * 1.5))
        }
        return GoDuration(nanoseconds: Int64(interval / 2 + fraction * (interval + 1)))
    }

    /// The delay of a whole queue. It grows with the number of nodes, up to `Limits.maxQueueRetryDelay`,
    /// because peers do not see failed attempts and retry too. The service may ask for a longer delay.
    static func delay(of queue: DeliveryQueue, after outcome: DeliveryOutcome, nodes: Int, _ limits: Limits)
        -> GoDuration
    {
        if outcome.fault == .tooFast, outcome.retryAfter <= .zero, !queue.policy.intervalCoversRateLimit {
            return limits.rateLimitWait
        }
        return max(min(queue.interval * Int64(nodes), limits.maxQueueRetryDelay), asked(in: outcome, limits))
    }

    /// The delay that a service has asked for. A long delay is obeyed only for a rate limit: the maintenance
    /// page of a proxy may ask for an hour, and be gone after seconds.
    static func asked(in outcome: DeliveryOutcome, _ limits: Limits) -> GoDuration {
        outcome.fault == .tooFast ? outcome.retryAfter : min(outcome.retryAfter, limits.maxRetryAfter)
    }
}
