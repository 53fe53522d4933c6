import AMMessages

/// Provides the trust stores of requests, and the timeout and throttling of their handshakes.
extension TransferLoop {
    /// Returns the trust store of a profile. If the profile needs the system's CAs, they must have been read.
    func trustStore(of profile: ClientProfile) throws(RequestLines.Invalid) -> TrustStore {
        let text = profile.needsRoots ? rootsText : profile.material.ca
        guard let store = profile.trusted ?? trustStores.store(of: text ?? []) else {
            throw .init(text: "HTTPS needs a libcurl that uses OpenSSL, and this is \(CurlLibrary.name)")
        }
        profile.trusted = store
        if let ca = profile.options.tls.ca, store.sample == nil, !profile.options.tls.insecureSkipVerify {
            throw .init(text: "unable to use specified CA cert \(TLSMaterial.source(ca))")
        }
        return store
    }

    /// Returns true if the request has to wait, because handshakes with its server hang. The wait has the
    /// timeout of a handshake. A request that is released gets that time again, to finish its own handshake.
    func holdIfThrottled(_ job: QueuedRequest, _ profile: ClientProfile) -> Bool {
        let destination: ConnectionDestination = job.destination(with: profile)
        guard job.throttled == nil, throttle.hold(job.id, to: destination) else { return false }
        job.throttled = destination
        resetGate(for: job)
        endHandshake(of: job)
        limitWait(of: job, toMilliseconds: limits.handshakeMilliseconds)
        return true
    }

    func resumeThrottled() {
        for id in throttle.takeDue(at: clock()) {
            guard let job = jobs[id] else { continue }
            setDeadline(of: job, to: job.end)
            launch(job)
        }
    }

    /// Starts the timeout of a TLS handshake. libcurl has only one longer timeout, which covers both
    /// connecting and the handshake. As in Alertmanager, a hanging handshake fails early, so that the next
    /// attempt may reach a server that works.
    func beginHandshake(_ handshake: TLSHandshake, of job: QueuedRequest) {
        job.lastHandshake = handshake
        job.transfer?.dial?.connected()
        limitWait(of: job, toMilliseconds: limits.handshakeMilliseconds)
    }

    /// Ends the handshake step when the request has a connection, or no longer needs one.
    func endHandshake(of job: QueuedRequest) {
        if let ticket = job.handshake.take() { handshakes.remove(ticket) }
        job.lastHandshake = nil
        setDeadline(of: job, to: job.end)
    }

    /// Whether the request still has the deadline of a handshake that has finished. Such a deadline must be
    /// ignored. It happens with an HTTPS proxy: libcurl does not report the end of the handshake with the
    /// proxy, so the deadline stays while the request waits for the response to CONNECT.
    func hasMetHandshakeDeadline(_ job: QueuedRequest) -> Bool {
        job.deadline != job.end && job.lastHandshake?.isFinished == true
    }

    /// The failure of a handshake that has timed out, or nil if the whole request has timed out.
    func handshakeFailure(of job: QueuedRequest) -> TransportFailure? {
        job.deadline == job.end ? nil : job.failure(.connection, "net/http: TLS handshake timeout")
    }
}
