import AMBytes
import AMMessages
import AMSystem
import AMText

/// Lets requests wait while other threads read their files or look up their hosts. The loop does neither
/// itself, because both may hang.
extension TransferLoop {
    /// Something that another thread fetches for a request.
    enum BackgroundFetch: Hashable, Sendable {
        case file(String)
        /// The CAs of the system.
        case authorities
        /// A DNS lookup for a host.
        case name(String)
    }

    func wait(_ job: QueuedRequest, for reading: BackgroundFetch) {
        job.awaited = reading
        // A DNS lookup gets more time, because a resolver tries its second server only after five seconds.
        let limit = if case .name = reading { limits.connectSeconds * 1_000 } else { limits.fileMilliseconds }
        limitWait(of: job, toMilliseconds: limit)
        let deadline = SteadyTime(nanoseconds: Int64(job.deadline))
        if pendingFetches[reading] == nil {
            begin(reading, by: deadline)
        } else if case .name(let host) = reading {
            names.join(host, by: deadline)
        }
        pendingFetches[reading, default: []].insert(job.id)
    }

    private func begin(_ reading: BackgroundFetch, by deadline: SteadyTime) {
        switch reading {
        case .file(let path):
            files.observe(path) { [inbox] in _ = inbox.post(.read(reading, $0)) }
        case .authorities:
            SystemThread.detached(name: "SystemRoots", isBrief: true) { [inbox, roots] in
                _ = inbox.post(.read(reading, .success(PEMCertificates.text(roots.blocks()))))
            }
        case .name(let name): lookUp(name, by: deadline)
        }
    }

    /// Resumes the requests that were waiting for this result.
    func finishFetch(_ reading: BackgroundFetch, _ content: SecretFiles.Content) {
        if case .authorities = reading, case .success(let text) = content { rootsText = text }
        resumeRequests(awaiting: reading) { job in
            if case .file(let path) = reading { job.files.add(content, of: path) }
            launch(job)
        }
    }

    func resumeRequests(awaiting reading: BackgroundFetch, _ resume: (QueuedRequest) -> Void) {
        let waiting = pendingFetches.removeValue(forKey: reading) ?? []
        for id in waiting.sorted(by: { $0.number < $1.number }) {
            guard let job = jobs[id] else { continue }
            job.awaited = nil
            setDeadline(of: job, to: job.end)
            resume(job)
        }
    }

    /// The failure of a request that has timed out waiting for a file or a lookup, or nil if it waits for
    /// neither.
    func fetchFailure(of job: QueuedRequest) -> TransportFailure? {
        switch job.awaited {
        case nil: nil
        case .file(let path): job.failure(.setup, SecretFiles.Unreadable.late(path).text)
        case .authorities: job.failure(.setup, roots.timeoutMessage)
        case .name(let name): failLookup(for: job, .timeout, "lookup \(name): \(NameLookup.timeoutText)")
        }
    }

    /// Sets a timeout for one step of a request, capped by the deadline of the whole request.
    func limitWait(of job: QueuedRequest, toMilliseconds milliseconds: Int) {
        let limit = uptime + UInt64(milliseconds) * 1_000_000
        setDeadline(of: job, to: job.end == 0 ? limit : min(job.end, limit))
    }

    func setDeadline(of job: QueuedRequest, to deadline: UInt64) {
        guard deadline != job.deadline else { return }
        deadlines.remove(job)
        job.deadline = deadline
        if deadline != 0 { deadlines.insert(job) }
    }
}
