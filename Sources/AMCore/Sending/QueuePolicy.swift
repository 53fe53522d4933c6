internal import AMText

/// All that differs between the queue for a `pause` and the queue for a `rateLimitPause`, which only Discord has.
struct QueuePolicy: Sendable, Hashable {
    /// Whether all notifications pass through the queue. Otherwise it has only those that the service has rejected
    /// with a rate limit. The other attempts go past it, and their own flushes retry them.
    let pacesAll: Bool
    /// Whether the newest item goes first, as first attempts do, and new firing alerts keep their head start after a
    /// failed attempt. Otherwise a page that is rejected once would wait for the whole storm.
    /// Scene: `a rejected page overtakes the storm that was rejected before it`
    let prefersNewest: Bool
    /// Whether a flush that queues an item again ends the wait after a failure. Without the queue, that flush would
    /// make an attempt, however long the service has asked to wait.
    /// Scene: `a long wait that the service asks for ends at the next flush`
    let flushEndsWait: Bool
    /// Whether the interval is long enough after a rate limit that names no delay. A `pause` that has led to one is
    /// too short.
    let intervalCoversRateLimit: Bool

    static let pause: QueuePolicy = QueuePolicy(
        pacesAll: true, prefersNewest: false, flushEndsWait: false, intervalCoversRateLimit: false)
    static let rateLimit: QueuePolicy = QueuePolicy(
        pacesAll: false, prefersNewest: true, flushEndsWait: true, intervalCoversRateLimit: true)

    /// The policy and the interval of an integration's queue, or nil if it has none.
    static func of(_ integration: IntegrationRef) -> (policy: QueuePolicy, interval: GoDuration)? {
        if integration.pause > .zero { return (.pause, integration.pause) }
        return integration.rateLimitPause > .zero ? (.rateLimit, integration.rateLimitPause) : nil
    }

    /// Whether the queue, and not the flush, retries an attempt that has failed in this way.
    func retries(after fault: DeliveryFault?) -> Bool { pacesAll || fault == .tooFast }

    /// The time by which an item that is added now is ordered, without its head start.
    func order(at now: SteadyTime) -> SteadyTime {
        prefersNewest ? SteadyTime(nanoseconds: -now.nanoseconds) : now
    }
}
