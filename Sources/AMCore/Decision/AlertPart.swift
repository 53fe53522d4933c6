internal import AMText

/// How one alert appears in the next notification to one integration. See the first table of `Decision`.
enum AlertPart: Sendable {
    case omitted
    /// It is listed as firing, and can be the reason for a page.
    case paging
    /// It is listed as firing, but pages nobody.
    case listed
    case resolved
    /// It is listed as resolved only because of `notify_resolved_when_muted`.
    case resolvedWhileMuted

    /// - Parameter standing: The alert's state, or nil if it may be outdated (`Standing.trusted`).
    init(
        _ known: ReceiverKnowledge.State, _ standing: Standing?, _ mute: AlertFacts.Mute, onlyIfOpen: Bool,
        reportsMuted: Bool
    ) {
        guard let standing, known.isOpen || !onlyIfOpen else {
            self = .omitted
            return
        }
        self =
            switch (standing.isResolved, mute) {
            case (true, .muted): known.isOpen && reportsMuted ? .resolvedWhileMuted : .omitted
            case (true, _): .resolved
            case (false, .muted): .omitted
            case (false, .none): standing == .unconfirmed ? .listed : .paging
            case (false, .acknowledged), (false, .spared): .listed
            }
    }
}

extension Standing {
    /// Returns this state, or nil if the alert must be left out of the notification: a gap may have made the
    /// state outdated, and the receiver should not learn it from this node.
    func trusted(_ known: ReceiverKnowledge.State, _ knowledge: ReceiverKnowledge, awaitsSenders: Bool)
        -> Standing?
    {
        // With `notify_missed`, always report a resolved alert to a receiver whose page could not be
        // delivered.
        // Scene: `notify_missed reports an alert that has run out during a long stop`
        if isResolved && knowledge.hasMissedPage { return self }
        switch self {
        case .firing, .owed, .resolved: return self
        case .unconfirmed:
            // List it only if the receiver's last notification had it as firing. Otherwise the receiver would
            // be paged for a problem that may be over.
            // Scene: `a new alert of the same group pages, and its escalation counts from then`
            return known == .firing ? self : nil
        case .expiredUnheard:
            // Report it only if the receiver is waiting for its resolution. Otherwise the receiver was never
            // paged for it, or a peer has already sent the resolution.
            // Scene: `an alert that never paged and has expired unheard is not reported as resolved`
            return known.isOpen ? self : nil
        case .resolvedBeforeGap(let begin):
            // If no node has notified the receiver since the gap began, the resolution is still due.
            // Scene: `an alert that its sender resolved stays resolved after a restart`
            if knowledge.notifiedAt <= begin { return self }
            // Otherwise a later notification, usually from a peer, had newer information. If the receiver is
            // still waiting for the resolution, send it. But first wait until the senders have repeated their
            // alerts, because the alert may have fired again at the peer.
            // Scene: `a stored resolution that a peer has left open is sent after the resend window`
            return known == .stillOpen && !awaitsSenders ? self : nil
        }
    }
}
