import AMBytes
import AMSystem

/// Lets requests wait while other threads read their files or look up their hosts. The loop does neither
/// itself, because both may hang.
extension TransferLoop {
    /// Something that another thread fetches for a request.
    enum BackgroundFetch: Hashable, Sendable {
        case file(String)
        /// The CAs of the system.
        case authorities
        /// A DNS lookup for `HOST:PORT`. Its result is a comma-separated list of addresses.
        case name(String)
    }

    func wait(_ job: QueuedRequest, for reading: BackgroundFetch) {
        if pendingFetches[reading] == nil { begin(reading) }
        pendingFetches[reading, default: []].insert(job.id)
        job.awaited = reading
        // A DNS lookup gets more time, because a resolver tries its second server only after five seconds.
        let limit = if case .name = reading { limits.connectSeconds * 1_000 } else { limits.fileMilliseconds }
        limitWait(of: job, toMilliseconds: limit)
    }

    private func begin(_ reading: BackgroundFetch) {
        switch reading {
        case .file(let path):
            files.observe(path) { [inbox] in _ = inbox.post(.read(reading, $0)) }
        case .authorities:
            SystemThread.detached(name: "SystemRoots", isBrief: true) { [inbox, roots] in
                _ = inbox.post(.read(reading, .success(PEMCertificates.text(roots.blocks()))))
            }
        case .name(let name): lookUp(name)
        }
    }

    /// Resumes the requests that were waiting for this result.
    func finishFetch(_ reading: BackgroundFetch, _ content: SecretFiles.Content) {
        if case .authorities = reading, case .success(let text) = content { rootsText = text }
        let waiting = pendingFetches.removeValue(forKey: reading) ?? []
        for id in waiting.sorted(by: { $0.number < $1.number }) {
            guard let job = jobs[id] else { continue }
            if case .file(let path) = reading { job.files.add(content, of: path) }
            job.awaited = nil
            setDeadline(of: job, to: job.end)
            if case .name(let name) = reading, case .success(let addresses) = content {
                if addresses.isEmpty {
                    finish(job, .failure(failLookup(of: name, for: job, .resolution)))
                    continue
                }
                job.addresses = "\(name):\(String(decoding: addresses, as: UTF8.self))"
            }
            launch(job)
        }
    }

    /// The failure of a request that has timed out waiting for a file or a lookup, or nil if it waits for
    /// neither.
    func fetchFailure(of job: QueuedRequest) -> TransportFailure? {
        switch job.awaited {
        case nil: nil
        case .file(let path): job.failure(.setup, SecretFiles.Unreadable.late(path).text)
        case .authorities: job.failure(.setup, roots.timeoutMessage)
        case .name(let name): failLookup(of: name, for: job, .timeout)
        }
    }

    /// Sets a timeout for one step of a request, capped by the deadline of the whole request.
    func limitWait(of job: QueuedRequest, toMilliseconds milliseconds: Int) {
        let limit = SystemClock.uptime() + UInt64(milliseconds) * 1_000_000
        setDeadline(of: job, to: job.end == 0 ? limit : min(job.end, limit))
    }

    func setDeadline(of job: QueuedRequest, to deadline: UInt64) {
        guard deadline != job.deadline else { return }
        deadlines.remove(job)
        job.deadline = deadline
        if deadline != 0 { deadlines.insert(job) }
    }
}
