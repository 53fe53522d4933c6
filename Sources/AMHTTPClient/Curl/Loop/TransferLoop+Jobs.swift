import AMMessages
import AMText
import CCurl

extension TransferLoop {
    /// Accepts a request: starts it, or lets it wait in the queue.
    func accept(_ command: TransferCommand.Sending) {
        let parsedURL: QueuedRequest.ParsedURL
        do {
            parsedURL = try target(command.request.url)
        } catch {
            let url = command.request.url
            var failure = TransportFailure(
                .setup, operation: "parse", url: AddressMask.withoutUser(url),
                cause: AddressMask.reason(error.reason, of: url))
            failure.quotesURL = true
            command.completion(.failure(failure))
            return
        }
        let job = QueuedRequest(command, at: parsedURL)
        jobs[job.id] = job
        if job.deadline != 0 { deadlines.insert(job) }
        route(job)
        startAdmitted()
    }

    private func target(_ text: String) throws(URLError) -> QueuedRequest.ParsedURL {
        if let known = targets[text] { return known }
        let parsedURL = QueuedRequest.ParsedURL(try TargetURL(parsing: text))
        if targets.count >= 512 { targets.removeAll(keepingCapacity: true) }
        if text.utf8.count <= 512 { targets[text] = parsedURL }
        return parsedURL
    }

    /// Queues the request for its current URL, or fails it if the URL is unusable or the queue is full.
    private func route(_ job: QueuedRequest) {
        if let obstacle = job.hop.url.obstacle {
            var failure = job.failure(.setup, obstacle)
            failure.quotesURL = true
            finish(job, .failure(failure))
            return
        }
        job.ticket = queue.add(job, owner: job.request.owner, host: job.parsedURL.origin, at: clock())
        if job.ticket == nil {
            finish(job, .failure(job.failure(.connection, "too many requests are waiting")))
        }
    }

    /// Starts the requests that the queues admit.
    func startAdmitted() {
        let now = clock()
        while let job = queue.next(at: now) ?? handshakes.next(at: now) { launch(job) }
    }

    /// Starts the requests that have waited too long for the per-host limit, and cancels hanging requests
    /// whose capacity they need.
    func startOverdue() {
        let now = clock()
        for job in queue.overdue(at: now) { launch(job) }
        while let (hung, next) = queue.displace(at: now) {
            abortRequest(
                hung, hung.failure(.connection, "no response yet, and a newer request needs the connection"))
            launch(next)
        }
        startAdmitted()
    }

    /// Sends a request that the queue has admitted. If it still needs a file, the system's CAs or permission
    /// to begin a TLS handshake, it waits for that, and this method is called again.
    func launch(_ job: QueuedRequest) {
        let profile = profile(for: job.request.options)
        if let path = profile.paths.first(where: { !job.files.has($0) }) {
            return wait(job, for: .file(path))
        }
        profile.refresh(&job.files)
        if let problem = profile.problem { return finish(job, .failure(job.failure(.setup, problem))) }
        let proxyRoute = profile.proxy.route(to: job.hop.url)
        if let setupError = Self.setupError(of: proxyRoute) {
            return finish(job, .failure(job.failure(.setup, setupError)))
        }
        if proxyRoute.usesTLS(to: job.hop.url), job.handshake == nil {
            if profile.needsRoots, rootsText == nil { return wait(job, for: .authorities) }
            if holdAtGate(job, profile, through: proxyRoute) { return }
            job.handshake = handshakes.add(
                job, owner: job.request.owner, host: job.parsedURL.origin, isLate: job.isLate)
            return
        }
        if !holdIfThrottled(job, profile) { start(job, profile, through: proxyRoute) }
    }

    private func start(_ job: QueuedRequest, _ profile: ClientProfile, through proxyRoute: ProxyChoice.Route)
    {
        guard let transfer = transfer(of: profile) else {
            finish(job, .failure(job.failure(.connection, "cannot allocate memory")))
            return
        }
        useRecentLookup(for: job, through: proxyRoute)
        do {
            let store = proxyRoute.usesTLS(to: job.hop.url) ? try trustStore(of: profile) : nil
            transfer.generation =
                store == nil ? nil : generations.current(of: job.parsedURL.origin, at: clock())
            transfer.setVersion(versionOffer(for: job, profile, through: proxyRoute))
            try transfer.prepare(job, through: proxyRoute, trusting: store)
        } catch {
            release(transfer)
            finish(job, .failure(job.failure(.setup, error.text)))
            return
        }
        profile.running += 1
        job.transfer = transfer
        let code = curl_multi_add_handle(multi, transfer.easy)
        if code != CURLM_OK { finish(job, .failure(job.failure(.connection, "cannot allocate memory"))) }
    }

    private static func setupError(of proxyRoute: ProxyChoice.Route) -> String? {
        switch proxyRoute {
        case .direct: nil
        case .refused(let message): message
        case .proxy(let url):
            ["http", "https", "socks5", "socks5h"].contains(url.scheme)
                ? nil : "proxy: unknown scheme: \(url.scheme)"
        }
    }

    func profile(for options: HTTPClientOptions) -> ClientProfile {
        if let last = lastProfile, last.options == options { return last }
        if let known = profiles[options] {
            lastProfile = known
            return known
        }
        if profiles.count >= limits.profiles {
            let stale = profiles.filter { $0.value.running == 0 }
            for (key, profile) in stale {
                idleHandles -= profile.idle.count
                profiles[key] = nil
            }
            lastProfile = nil
        }
        let created = ClientProfile(options, environment: environment)
        profiles[options] = created
        lastProfile = created
        return created
    }

    private func transfer(of profile: ClientProfile) -> Transfer? {
        if let idle = profile.idle.popLast() {
            idleHandles -= 1
            return idle
        }
        guard let created = Transfer(profile: profile, loop: self) else { return nil }
        created.configure()
        return created
    }

    private func release(_ transfer: Transfer) {
        transfer.becomeIdle()
        guard idleHandles < limits.idleHandles, transfer.isReusable else { return }
        idleHandles += 1
        transfer.profile.idle.append(transfer)
    }

    /// Detaches a request from the queue and from its transfer.
    private func detach(_ job: QueuedRequest) {
        if let ticket = job.ticket.take() { queue.remove(ticket) }
        if let reading = job.awaited.take() { pendingFetches[reading]?.remove(job.id) }
        if let destination = job.throttled.take() { throttle.remove(job.id, to: destination) }
        resetGate(for: job)
        recordAbortedDial(of: job)
        endTransfer(of: job)
        job.dropPlan()
    }

    func endTransfer(of job: QueuedRequest) {
        defer { endHandshake(of: job) }
        guard let transfer = job.transfer else { return }
        detachTransfer(transfer, from: job.destination(with: transfer.profile))
        job.transfer = nil
        transfer.profile.running -= 1
        release(transfer)
    }

    /// Ends a request in any state and calls its completion.
    func finish(_ job: QueuedRequest, _ result: Result<IncomingResponse, TransportFailure>) {
        detach(job)
        deadlines.remove(job)
        jobs[job.id] = nil
        job.completion(result)
    }

    /// Aborts a request before its transfer has finished.
    func abortRequest(_ job: QueuedRequest, _ failure: TransportFailure) {
        if let transfer = job.transfer, transfer.status != 0, !isRedirect(job, transfer.status) {
            // The response is there; only its body is incomplete.
            finish(job, .success(transfer.takeResponse(bodyFailure: failure)))
        } else {
            finish(job, .failure(failure))
        }
    }

    /// Handles the end of a transfer with libcurl's result.
    func ended(_ transfer: Transfer, _ code: CURLcode) {
        guard let job = transfer.job else { return }
        transfer.result = code
        guard transfer.status != 0 else {
            if transfer.lacksAddresses, let name = transfer.unresolvedName {
                if transfer.sendCount > 0 { job.isRetry = true }
                endTransfer(of: job)
                return wait(job, for: .name(name))
            }
            if transfer.needsRetry, !job.isRetry {
                throttle.recordLostConnection(of: job.id, to: job.destination(with: transfer.profile))
                job.isRetry = !returnToGate(job, after: transfer)
                endTransfer(of: job)
                if job.isRetry { launch(job) }
                return
            }
            forgetHTTP1(of: transfer)
            return dialNextOrFail(job, transfer, failure(of: transfer, code, job))
        }
        var broken: TransportFailure?
        if code != CURLE_OK, transfer.overflow == .none { broken = failure(of: transfer, code, job) }
        if isRedirect(job, transfer.status), follow(job, transfer) { return }
        var response = transfer.takeResponse(bodyFailure: broken)
        response.followsDroppedBody = !job.hop.carriesBody && !job.request.body.isEmpty
        if job.hop.before > 0, job.hop.method != job.request.method {
            response.urlOfGET = job.hop.url.redactedText
        }
        finish(job, .success(response))
    }

    /// Whether this response may lead to another request.
    func isRedirect(_ job: QueuedRequest, _ status: Int) -> Bool {
        job.request.options.followRedirects && status >= 301 && status <= 308
    }

    /// Sends the next request of a redirect chain. Returns false if the response is the final one.
    private func follow(_ job: QueuedRequest, _ transfer: Transfer) -> Bool {
        let location = HeaderBlock.fields(transfer.header)["Location"]
        let decision = RedirectRule.decide(
            status: transfer.status, location: location, after: job.hop, first: job.first)
        switch decision {
        case .stay:
            return false
        case .fail(let url, let cause):
            let failure = TransportFailure(.connection, operation: job.operation, url: url, cause: cause)
            finish(job, .failure(failure))
        case .follow(let next):
            detach(job)
            job.hop = next
            job.isRetry = false
            route(job)
        }
        return true
    }
}
