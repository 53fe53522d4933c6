import AMMessages
import AMText

/// Remembers which destinations speak HTTP/1.1, and lets the requests to all others wait for a connection
/// that they can share.
extension TransferLoop {
    func versionOffer(
        for job: QueuedRequest, _ profile: ClientProfile, through route: ProxyChoice.Route
    ) -> Transfer.VersionOffer {
        if profile.options.requiresHTTP2 { return .onlyHTTP2 }
        guard profile.options.enableHTTP2 else { return .withoutALPN }
        if case .proxy(let proxy) = route, proxy.scheme == "https", CurlLibrary.stallsBehindHTTPSProxy {
            return .withoutALPN
        }
        guard job.hop.url.scheme == "https" else { return .onlyHTTP1 }
        return CurlLibrary.sharesBusyHTTP1Connections && speaksHTTP1(job, profile) ? .onlyHTTP1 : .both
    }

    private func speaksHTTP1(_ job: QueuedRequest, _ profile: ClientProfile) -> Bool {
        http1Destinations.value(for: job.destination(with: profile), at: clock()) != nil
    }

    /// Records that a request has got an HTTP/1.1 connection. That counts only if it has offered HTTP/2,
    /// because otherwise the record would renew itself forever.
    func recordHTTP1(of transfer: Transfer) {
        guard transfer.offer == .both, let job = transfer.job else { return }
        let destination: ConnectionDestination = job.destination(with: transfer.profile)
        http1Destinations.set((), for: destination, at: clock())
        gate.open(destination)
    }

    /// Lets the attempt after a failed one offer HTTP/2 again, because the server may now accept nothing
    /// else.
    func forgetHTTP1(of transfer: Transfer) {
        guard transfer.offer == .onlyHTTP1, let job = transfer.job else { return }
        http1Destinations.remove(job.destination(with: transfer.profile))
    }

    /// Returns true if the request has to wait for the handshakes of others.
    func holdAtGate(_ job: QueuedRequest, _ profile: ClientProfile, through route: ProxyChoice.Route) -> Bool
    {
        guard job.gateTicket == nil, !job.isRetry, versionOffer(for: job, profile, through: route) == .both,
            !speaksHTTP1(job, profile)
        else { return false }
        let ticket: ConnectionGate.Ticket = ConnectionGate.Ticket(
            id: job.id, destination: job.destination(with: profile), arrival: clock())
        job.gateTicket = ticket
        return gate.hold(ticket)
    }

    /// Returns true if the request waits again, because libcurl has given it a connection whose handshake is
    /// about to finish. If it dialed instead, so would the whole storm whenever the second handshake
    /// overtakes the first.
    func returnToGate(_ job: QueuedRequest, after transfer: Transfer) -> Bool {
        guard transfer.hasMetUnfinishedConnection, let ticket = job.gateTicket else { return false }
        return gate.holdAgain(ticket, at: clock()) { jobs[$0]?.transfer?.dial != nil }
    }

    func resumeGated() {
        let now: SteadyTime = clock()
        for ticket in gate.takeDue(at: now) {
            guard let job = jobs[ticket.id] else { continue }
            job.isLate = now - ticket.arrival > limits.lateAfter
            launch(job)
        }
    }

    /// Removes a request from the gate. If it is launched again, it arrives there as a new one.
    func resetGate(for job: QueuedRequest) {
        if let ticket = job.gateTicket.take() { gate.remove(ticket) }
        job.isLate = false
    }
}
