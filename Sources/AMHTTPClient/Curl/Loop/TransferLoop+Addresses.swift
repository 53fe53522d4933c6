import AMBytes
import AMMessages
import AMText
import CCurl

/// Takes a request through the addresses of its host until one connects.
///
/// libcurl is not given the whole list, because most versions wait 15 seconds for a silent address, 7.88 may
/// never dial the next one, and newer ones begin with IPv6 whatever the system prefers. It gets one address.
/// If that does not connect at once, it gets one of each IP family, which all versions dial in parallel.
extension TransferLoop {
    func makePlan(for job: QueuedRequest, to target: DialTarget, _ addresses: [IPAddress]) {
        job.plan = DialPlan(
            target, addresses: addresses, failed: failedAddresses,
            timeout: .seconds(Int64(limits.connectSeconds)), at: clock())
    }

    /// Starts the timeout of a TCP connect. The last address has none of its own.
    func beginDial(of job: QueuedRequest) {
        guard let plan = job.plan else { return }
        plan.stepStart = clock()
        guard plan.hasUntried else { return }
        let limit: Int = plan.canAddOtherFamily ? limits.familyMilliseconds : limits.addressMilliseconds
        limitWait(of: job, toMilliseconds: limit)
    }

    /// Handles the timeout that `beginDial` has set. Returns false if another deadline has passed.
    func expireDial(of job: QueuedRequest) -> Bool {
        guard job.deadline != job.end, job.lastHandshake == nil, let plan = job.plan,
            let transfer = job.transfer
        else { return false }
        if !transfer.isUnconnected {
            // libcurl does not report the TCP connect, so the deadline stays while a proxy opens its tunnel.
            setDeadline(of: job, to: job.end)
        } else if plan.addOtherFamily(at: clock()) {
            transfer.result = CURLE_OPERATION_TIMEDOUT
            redial(job)
        } else {
            ended(transfer, CURLE_OPERATION_TIMEDOUT)
        }
        return true
    }

    /// Continues with the next address if the transfer has not connected, and otherwise fails the request.
    func dialNextOrFail(_ job: QueuedRequest, _ transfer: Transfer, _ failure: TransportFailure) {
        guard let plan = job.plan, transfer.isUnconnected else { return finish(job, .failure(failure)) }
        let reported: TransportFailure = plan.record(failure)
        let now: SteadyTime = clock()
        failedAddresses.add(currentOf: plan, at: now)
        if plan.advance(at: now) { return redial(job) }
        // If all addresses fail at once, as while a receiver restarts, none is worse than another.
        if now - plan.created < .seconds(1) {
            for address in plan.systemOrder { failedAddresses.remove(address, port: plan.target.port) }
        }
        finish(job, .failure(reported))
    }

    private func redial(_ job: QueuedRequest) {
        job.plan?.dial = job.transfer?.dial.take()
        endTransfer(of: job)
        launch(job)
    }

    /// Records that a request is aborted during the TCP connect or the TLS handshake. Its address goes last.
    func recordAbortedDial(of job: QueuedRequest) {
        guard let transfer = job.transfer, transfer.result == nil else { return }
        let hangsInHandshake: Bool = job.lastHandshake?.isFinished == false
        if hangsInHandshake {
            throttle.recordAbortedHandshake(with: job.destination(with: transfer.profile), at: clock())
        }
        // Through a proxy, the handshake may hang because of the server behind it.
        if let plan = job.plan, transfer.isUnconnected || (hangsInHandshake && !plan.target.isProxy) {
            failedAddresses.add(currentOf: plan, at: clock())
        }
    }

    /// Gives an address that works its place in the system's order again.
    func recordConnection(_ dial: ClientDial, of job: QueuedRequest) {
        guard let plan = job.plan, let peer = dial.peer else { return }
        failedAddresses.remove(peer, port: plan.target.port)
    }
}

extension Transfer {
    /// Whether the transfer has dialled without getting a TCP connection, so that nothing was sent.
    fileprivate var isUnconnected: Bool {
        guard let dial, sendCount == 0, !dial.hasConnected else { return false }
        return result == nil || result == CURLE_COULDNT_CONNECT || result == CURLE_OPERATION_TIMEDOUT
    }

    /// Gives libcurl the addresses of a plan's current step, through its DNS cache, and the remaining time.
    func setAddresses(of plan: DialPlan?) {
        guard plan != nil || addresses != nil else { return }
        let old: UnsafeMutablePointer<curl_slist>? = addresses
        addresses = plan.flatMap { curl_slist_append(nil, $0.resolveEntry) }
        set(CURLOPT_RESOLVE, pointer: addresses)
        curl_slist_free_all(old)
        let timeout: GoDuration = plan?.timeLeft ?? .seconds(Int64(limits.connectSeconds))
        set(CURLOPT_CONNECTTIMEOUT_MS, max(1, Int(timeout.nanoseconds / 1_000_000)))
    }
}
