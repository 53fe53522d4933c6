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

    /// - Parameter standing: The result of `Standing.trusted`.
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
    /// This standing, or nil if it may be outdated and would be news to the receiver.
    func trusted(_ known: ReceiverKnowledge.State, _ knowledge: ReceiverKnowledge, awaitsSenders: Bool)
        -> Standing?
    {
        // With `notify_missed`, a receiver that could not be reached learns of the alert when it is over.
        // Scene: `notify_missed reports an alert that has run out during a long stop`
        if isResolved && knowledge.hasMissedPage { return self }
        switch self {
        case .firing, .owed, .resolved: return self
        case .unconfirmed:
            // A receiver that does not have it as firing would be paged for a problem that may be over.
            // Scene: `the old entry of a failing integration brings no unconfirmed alert back`
            return known == .firing ? self : nil
        case .expiredUnheard:
            // If it is not open, the receiver was never paged for it, or a peer has sent its resolution.
            // Scene: `an alert that never paged and has expired unheard is not reported as resolved`
            return known.isOpen ? self : nil
        case .resolvedBeforeGap(let begin):
            // No node has notified the receiver since this node stopped, so the resolution is still due.
            // Scene: `an alert that its sender resolved stays resolved after a restart`
            if knowledge.notifiedAt <= begin { return self }
            // A later notification, usually from a peer, had newer information. If it left the alert open,
            // the resolution is still due. But the alert may have fired again at the peer, so wait until its
            // sender could have posted it here.
            // Scene: `a stored resolution that a peer has left open is sent after the grace period`
            return known == .stillOpen && !awaitsSenders ? self : nil
        }
    }
}
