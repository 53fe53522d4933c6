import AMBytes
import AMSystem
import AMText
import CCurl

extension TransferLoop {
    /// Accepts a request: starts it if its host has capacity, or adds it to the host's queue.
    func accept(_ command: TransferCommand.Sending) {
        let place: QueuedRequest.Place
        do {
            place = try target(command.request.url)
        } catch {
            let url = command.request.url
            var failure = TransportFailure(
                .setup, operation: "parse", url: AddressMask.withoutUser(url),
                cause: AddressMask.reason(error.text, of: url))
            failure.quotesURL = true
            command.completion(.failure(failure))
            return
        }
        let job = QueuedRequest(command, at: place)
        jobs[job.id] = job
        if job.deadline != 0 { deadlines.insert(job) }
        route(job)
    }

    private func target(_ text: String) throws(TargetURL.Problem) -> QueuedRequest.Place {
        if let known = targets[text] { return known }
        let place = QueuedRequest.Place(try TargetURL(parsing: text))
        if targets.count >= 512 { targets.removeAll(keepingCapacity: true) }
        if text.utf8.count <= 512 { targets[text] = place }
        return place
    }

    /// Sends the request's current hop, now or when its turn comes.
    private func route(_ job: QueuedRequest) {
        if let obstacle = job.hop.url.obstacle {
            var failure = job.failure(.setup, obstacle)
            failure.quotesURL = true
            finish(job, .failure(failure))
            return
        }
        let queue = queue(for: job.place.origin)
        job.hostQueue = queue
        if running < limits.total, queue.running < limits.perHost, queue.waiting == 0, readyHosts.isEmpty {
            launch(job, on: queue)
        } else if waiting < limits.waiting {
            queue.append(job)
            waiting += 1
            enqueue(queue)
        } else {
            finish(job, .failure(job.failure(.connection, "too many requests are waiting")))
        }
    }

    private func queue(for origin: String) -> HostQueue {
        if let queue = hostQueues[origin] { return queue }
        if hostQueues.count >= 1_024 {
            hostQueues = hostQueues.filter { $0.value.running > 0 || $0.value.waiting > 0 }
        }
        let queue = HostQueue(origin)
        hostQueues[origin] = queue
        return queue
    }

    /// Puts a queue into the ring if it has a waiting request and capacity for it.
    private func enqueue(_ queue: HostQueue) {
        guard !queue.isReady, queue.waiting > 0, queue.running < limits.perHost else { return }
        queue.isReady = true
        readyHosts.append(queue)
    }

    /// Starts waiting requests, one of each host in turn, while there is capacity.
    func pump() {
        while running < limits.total, let queue = readyHosts.popFirst() {
            queue.isReady = false
            guard queue.running < limits.perHost, let job = queue.popFirst() else { continue }
            waiting -= 1
            launch(job, on: queue)
            enqueue(queue)
        }
    }

    private func launch(_ job: QueuedRequest, on queue: HostQueue) {
        let profile = profile(for: job.request.options)
        profile.refresh(&files)
        if let problem = profile.problem {
            finish(job, .failure(job.failure(.setup, problem)))
            return
        }
        let proxyRoute = profile.proxy.route(to: job.hop.url)
        if let refusal = Self.refusal(of: proxyRoute) {
            finish(job, .failure(job.failure(.setup, refusal)))
            return
        }
        guard let transfer = transfer(of: profile) else {
            finish(job, .failure(job.failure(.connection, "cannot allocate memory")))
            return
        }
        do {
            try transfer.prepare(
                job, through: proxyRoute, isAlone: !queue.distrusted.isEmpty, trusting: roots)
        } catch {
            release(transfer)
            finish(job, .failure(job.failure(.setup, error.text)))
            return
        }
        queue.running += 1
        running += 1
        profile.running += 1
        job.transfer = transfer
        queue.transfers.append(transfer)
        let code = curl_multi_add_handle(multi, transfer.easy)
        precondition(code == CURLM_OK, "libcurl must accept an idle handle.")
    }

    private static func refusal(of proxyRoute: ProxyChoice.Route) -> String? {
        switch proxyRoute {
        case .direct: nil
        case .refused(let words): words
        case .proxy(let url):
            ["http", "https", "socks5", "socks5h"].contains(url.scheme)
                ? nil : "proxy: unknown scheme: \(url.scheme)"
        }
    }

    private func profile(for options: HTTPClientOptions) -> ClientProfile {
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
        let created = ClientProfile(options, environment: environment, files: &files)
        profiles[options] = created
        lastProfile = created
        return created
    }

    private func transfer(of profile: ClientProfile) -> Transfer? {
        if let idle = profile.idle.popLast() {
            idleHandles -= 1
            return idle
        }
        guard let created = Transfer(profile: profile, sockets: sockets, limits: limits) else { return nil }
        created.configure(counting: dials)
        return created
    }

    private func release(_ transfer: Transfer) {
        transfer.becomeIdle()
        // libcurl may count repetitions over all requests of a handle, and then refuses the sixth.
        guard idleHandles < limits.idleHandles, transfer.sendings < 2 else { return }
        idleHandles += 1
        transfer.profile.idle.append(transfer)
    }

    /// Separates a request from its transfer. If the transfer had not ended, its connection must not be
    /// reused.
    private func detach(_ job: QueuedRequest) {
        guard let transfer = job.transfer, let queue = job.hostQueue else { return }
        detachTransfer(transfer, from: queue)
        job.transfer = nil
        queue.running -= 1
        running -= 1
        transfer.profile.running -= 1
        release(transfer)
        enqueue(queue)
    }

    /// Ends a request in any state and calls its completion.
    func finish(_ job: QueuedRequest, _ result: Result<IncomingResponse, TransportFailure>) {
        if job.isWaiting, let queue = job.hostQueue {
            queue.remove(job)
            waiting -= 1
        }
        detach(job)
        deadlines.remove(job)
        jobs[job.id] = nil
        job.completion(result)
    }

    /// Handles the end of a transfer with libcurl's result.
    func ended(_ transfer: Transfer, _ code: CURLcode) {
        guard let job = transfer.job else { return }
        transfer.result = code
        guard transfer.status != 0 else {
            finish(job, .failure(failure(of: transfer, code, job)))
            return
        }
        var broken: TransportFailure?
        if code != CURLE_OK, transfer.overflow == .none { broken = failure(of: transfer, code, job) }
        if isRedirect(job, transfer.status), follow(job, transfer) { return }
        finish(job, .success(transfer.takeResponse(bodyFailure: broken)))
    }

    /// Whether this response may lead to another request.
    func isRedirect(_ job: QueuedRequest, _ status: Int) -> Bool {
        job.request.options.followRedirects && status >= 301 && status <= 308
    }

    /// Sends the next request of a redirect chain; false if the response is the final one.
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
            route(job)
        }
        return true
    }
}
