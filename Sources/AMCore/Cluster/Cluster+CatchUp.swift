import AMBytes
internal import AMGossip
internal import AMText

/// The catch-up: after a standstill (a pause of this process), a node fetches the state of its peers before
/// it notifies again, because they may have sent its notifications in the meantime.
extension Cluster {
    /// The longest delay that counts as a busy machine rather than as a standstill. In so short a time, no
    /// peer can have declared this node dead or sent a notification in its place.
    var standstillTolerance: GoDuration {
        let soonest = min(GoDuration(settings.gossip.probeInterval) * 3, settings.peerTimeout)
        return max(limits.standstill, soonest)
    }

    mutating func stoodStill(_ standstill: StandstillWatch.Standstill) {
        switch standstill {
        case .none: return
        case .wasLate: return delayNotificationsBriefly()
        case .stoodStill(let span):
            log(
                .warn, "this process was suspended; catching up with its peers",
                [LogField("duration", .duration(span))])
            events.append(.wasSuspended(Nanoseconds(span.nanoseconds)))
        case .wasSetForward: break
        }
        beginCatchUp()
    }

    /// Delays notifications for a moment after a turn began late. Messages from peers may still be waiting to
    /// be read, and may show that a peer has already sent a notification that is now due here.
    private mutating func delayNotificationsBriefly() {
        guard peers.count > 1, !isDelayingNotifications, !isLeaving else { return }
        var pause = CatchUp(until: now.steady + limits.catchUpSettleTime, round: 1)
        pause.endsAt = pause.until
        catchUp = pause
    }

    /// Starts a catch-up because peers declared this node dead and acted without it. A node normally detects
    /// its own standstill, but cannot if its clocks were paused too.
    mutating func wasDeclaredDead() {
        guard catchUp == nil else { return }
        if let caughtUpAt, now.steady - caughtUpAt < limits.catchUpSpacing { return }
        beginCatchUp()
    }

    /// Asks all nodes for their state. Another standstill restarts the catch-up, up to `Limits.catchUpRounds`
    /// rounds, so that an overloaded machine still notifies.
    private mutating func beginCatchUp() {
        let round = (catchUp?.round ?? 0) + 1
        guard !isLeaving, settling.since != nil, round <= limits.catchUpRounds else { return }
        catchUp = CatchUp(until: now.steady + limits.catchUp, round: round)
        askLivePeers()
        for endpoint in failed.endpoints.suffix(limits.catchUpFailedPeers) { ask(endpoint, isLive: false) }
        actions.append(.missedAlerts)
        checkCaughtUp()
    }

    private mutating func askLivePeers() {
        for peer in peers where peer.endpoint != settings.gossip.advertised {
            ask(peer.endpoint, isLive: true)
        }
    }

    private mutating func ask(_ endpoint: Endpoint, isLive: Bool) {
        // An exchange that is already in flight may return an old state, so one more is needed.
        let isInFlight = joins[endpoint] != nil
        if !isInFlight { joins[endpoint] = .catchUp }
        catchUp?.ask(endpoint, isLive: isLive, exchanges: isInFlight ? 2 : 1)
        events.append(.join([endpoint]))
    }

    /// Checks whether the peers have responded and their states are merged.
    mutating func checkCaughtUp() {
        guard let state = catchUp, state.endsAt == nil, statesBeingDecoded == 0 else { return }
        let rest = max(limits.catchUpSettleTime, GoDuration(settings.gossip.gossipInterval) * 5)
        let afterRest = now.steady + rest
        switch state.progress {
        case .isWaiting: return
        case .hasResponses:
            // Wait a little longer, so that the peers learn that this node is back and send it the log
            // entries of their latest notifications.
            catchUp?.endsAt = afterRest
            catchUp?.asksAt = nil
        case .isAlone:
            // The address of a failed peer may never respond, so wait for one only if no live peer is left.
            if peers.count > 1 {
                catchUp?.asksAt = state.asksAt ?? afterRest
            } else if !state.isAsking {
                endCatchUp()
            }
        }
    }

    /// Called at `CatchUp.checkAt`.
    mutating func continueCatchUp() {
        guard let state = catchUp else { return }
        if min(state.until, state.endsAt ?? state.until) <= now.steady { return endCatchUp() }
        catchUp?.asksAt = nil
        askLivePeers()
        checkCaughtUp()
    }

    private mutating func endCatchUp() {
        catchUp = nil
        caughtUpAt = now.steady
        if !isDelayingNotifications { actions.append(.resume) }
    }
}
