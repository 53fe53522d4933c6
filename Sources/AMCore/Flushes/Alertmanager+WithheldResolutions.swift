internal import AMText

/// The failed attempts to send a withheld resolution before a new alert.
struct WithheldFailure: Sendable {
    let integration: IntegrationID
    let since: SteadyTime
    /// Whether the next attempt has the new alert too.
    var isGivenUp: Bool = false
}

/// A withheld resolution goes before a new alert, in the same delivery (`Withholding`).
extension Alertmanager {
    /// Call when an attempt has failed. A page without its resolution would join the open incident, so the
    /// resolution is retried. But a service may reject only resolutions, so after a whole flush the page is tried once.
    /// Scene: `a resolution that keeps failing holds a page back for one flush`
    /// - Returns: Whether a withheld resolution is given up.
    @discardableResult
    mutating func countWithheldFailure(_ flush: Flush, _ i: Int, mayRetry: Bool, _ reason: FailureReason)
        -> Bool
    {
        let (delivery, group) = (flush.deliveries[i], flush.group)
        let earlier = tables.groups[group].forgetWithheldFailure(of: delivery.id)
        guard delivery.precedesNews else { return false }
        var failure = earlier ?? WithheldFailure(integration: delivery.id, since: delivery.startedAt.steady)
        // An attempt that hangs begins a moment after its flush.
        let hasLasted = now.steady - failure.since >= flush.timeout - options.limits.reviewDelay
        // A pager that does not respond is unreachable, and would take no page either. Once it is back, the page
        // needs the resolution before it.
        // Scene: `requests that hang cost a pager no incident`
        let isUnreachable = delivery.integration.opensIncidents && reason == .contextDeadlineExceeded
        failure.isGivenUp = !mayRetry || hasLasted && !isUnreachable
        tables.groups[group].withheldFailures.append(failure)
        return failure.isGivenUp
    }

    /// Call when the message with a withheld resolution has succeeded, or is given up. The delivery starts over
    /// with the news that it has left out.
    mutating func sendNewsAfterWithheld(_ flush: inout Flush, _ i: Int) {
        let old = flush.deliveries[i]
        // If the flush has expired, the next one is already due.
        guard old.isConfigured, !flush.isExpired else { return }
        if case .failed(let text) = old.state { log(flush.failing(text)) }
        var new = Delivery(
            receiver: old.receiver, role: old.role, integration: old.integration, startedAt: now)
        (new.hasWaitedForPosition, new.peersMaySendFrom) = (true, old.peersMaySendFrom)
        (new.currentSnapshot, new.interruptedPages) = (old.currentSnapshot, old.interruptedPages)
        new.withheldSentAt = old.state == .done ? old.startedAt.steady : nil
        new.followsOutdatedAttempt = true
        flush.deliveries[i] = new
        advance(&flush, i)
    }

    /// Delays a page just after the resolution that went before it. The node that has sent the resolution leads, and
    /// the others wait for their position once more. If it has closed the incident, all keep a distance: services
    /// queue their events, so they could otherwise handle the page first, and then close its incident.
    /// Scene: `a page keeps its distance from the resolution that goes before it`
    mutating func pauseAfterWithheld(_ flush: inout Flush, _ i: Int) -> StageResult {
        guard flush.deliveries[i].followsWithheld, !flush.deliveries[i].hasPausedAfterWithheld else {
            return .pass
        }
        flush.deliveries[i].hasPausedAfterWithheld = true
        let hasClosed = tables.notificationLog[flush.logKey(of: i)]?.firing.isEmpty == true
        let sentAt = flush.deliveries[i].withheldSentAt
        let pause =
            (hasClosed ? options.limits.pauseAfterClosing : .zero) + (sentAt == nil ? positionWait : .zero)
        // A peer's clock may be ahead.
        let sendAt = now.steady + max(.zero, pause - max(.zero, now.wall - flush.deliveries[i].comparedWith))
        // The page gets as much time as the resolution's last attempt had. Any more would delay the next flush, if
        // another integration keeps failing.
        // Scene: `a page after a slow resolution has the time of a whole flush`
        // Scene: `retries of a withheld resolution do not delay the next flush`
        if flush.delayTimeout(by: sendAt - (sentAt ?? now.steady)) {
            timers.add(.deadline(flush: flush.number), at: flush.deadline)
        }
        return sendAt > now.steady ? .wait(until: sendAt) : .pass
    }
}

extension Group {
    @discardableResult
    mutating func forgetWithheldFailure(of id: IntegrationID) -> WithheldFailure? {
        withheldFailures.firstIndex { $0.integration == id }.map { withheldFailures.remove(at: $0) }
    }
}
