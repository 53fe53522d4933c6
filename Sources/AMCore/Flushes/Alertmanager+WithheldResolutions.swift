internal import AMText

/// A withheld resolution goes before a new alert, in the same delivery (`Withholding`).
extension Alertmanager {
    /// Call when the message with a withheld resolution has succeeded, or has failed for good. The delivery starts
    /// over with the news that it has left out.
    mutating func sendNewsAfterWithheld(_ flush: inout Flush, _ i: Int) {
        let old = flush.deliveries[i]
        // If the flush has expired, the next one is already due.
        guard old.isConfigured, !flush.isExpired else { return }
        if case .failed(let text) = old.state { log(flush.failing(text)) }
        var new = Delivery(
            receiver: old.receiver, role: old.role, integration: old.integration, startedAt: now)
        (new.hasWaitedForPosition, new.peersMaySendFrom) = (true, old.peersMaySendFrom)
        (new.currentSnapshot, new.interruptedPages) = (old.currentSnapshot, old.interruptedPages)
        (new.followsWithheld, new.followsOutdatedAttempt) = (true, true)
        flush.deliveries[i] = new
        advance(&flush, i)
    }

    /// Delays a page just after the resolution that has closed the incident for it. Services queue their events, so
    /// they could otherwise handle the page first, and then close its incident. The node that has sent the
    /// resolution leads, and the others wait for their position once more.
    /// Scene: `a page keeps its distance from the resolution that goes before it`
    mutating func pauseAfterWithheld(_ flush: inout Flush, _ i: Int) -> StageResult {
        guard flush.deliveries[i].followsClosing, !flush.deliveries[i].hasPausedAfterClosing else {
            return .pass
        }
        flush.deliveries[i].hasPausedAfterClosing = true
        let pause =
            options.limits.pauseAfterClosing + (flush.deliveries[i].followsWithheld ? .zero : positionWait)
        // A peer's clock may be ahead.
        let left = pause - max(.zero, now.wall - flush.deliveries[i].comparedWith)
        return left > .zero && now.steady + left < flush.deadline ? .wait(until: now.steady + left) : .pass
    }
}
