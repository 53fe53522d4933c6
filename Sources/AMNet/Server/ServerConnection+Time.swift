import AMText

/// Timeouts, and the order in which idle connections are closed.
extension ServerConnection {
    /// What the connection waits for while the client sends. Each has its own timeout.
    enum Awaited {
        /// Nothing, or something without a timeout.
        case nothing
        /// The first byte of a request.
        case request
        /// The rest of a header section, or of a TLS handshake.
        case head
        /// The rest of a body.
        case body
        /// The client closing its side of the connection, after the last response.
        case end
    }

    /// A period in which the client must send or read enough bytes, or it times out.
    struct ProgressWindow {
        var end: SteadyTime
        /// The total number of bytes that had been received, or sent, when the period began.
        var bytesBefore: Int
    }

    /// When the event `timer` is due, or nil if there is no deadline.
    var wakeAt: SteadyTime? {
        let limits = [readWindow?.end, writeWindow?.end, pending.first { $0.response == nil }?.deadline]
        return limits.lazy.compactMap(\.self).min()
    }

    /// Updates the timeouts after an event.
    mutating func updateWindows() {
        let current = currentlyAwaited
        if current != awaited {
            awaited = current
            awaitedSince = now.steady
            readWindow = limit(for: current).map { window($0, receivedBytes) }
        }
        if !waitsForClient { writeWindow = nil }
    }

    /// Starts the write timeout. It is called once the number of unsent bytes is known.
    mutating func beginWriteWindow() {
        guard waitsForClient, writeWindow == nil else { return }
        writeWindow = window(limits.stallMilliseconds, writtenBytes - unsentBytes)
    }

    private func window(_ milliseconds: Int, _ bytes: Int) -> ProgressWindow {
        ProgressWindow(end: now.steady + .milliseconds(Int64(milliseconds)), bytesBefore: bytes)
    }

    private var currentlyAwaited: Awaited {
        switch output {
        case .closed: return .end
        case .closing, .gone: return .nothing
        case .nothing, .bytes, .stream: break
        }
        return switch receiving {
        case .body: .body
        case .nothing where pending.isEmpty: .request
        case .head where pending.isEmpty: .head
        case .handshake: .head
        case .nothing, .head, .ignored, .ended: .nothing
        }
    }

    /// The timeout in milliseconds, or nil if there is none.
    private func limit(for awaited: Awaited) -> Int? {
        switch awaited {
        case .nothing: nil
        case .request: limits.idleMilliseconds > 0 ? limits.idleMilliseconds : nil
        case .head: limits.headMilliseconds
        case .body: limits.stallMilliseconds
        case .end: limits.lingerMilliseconds
        }
    }

    // MARK: Limits that are reached

    mutating func checkDeadlines() {
        if let window = writeWindow, window.end <= now.steady { endWriteWindow(window) }
        if let window = readWindow, window.end <= now.steady { endReadWindow(window) }
        while let index = pending.firstIndex(where: { $0.response == nil }),
            let deadline = pending[index].deadline, deadline <= now.steady
        {
            pending[index].response = timeoutResponse()
        }
    }

    private mutating func endWriteWindow(_ ended: ProgressWindow) {
        let sentBytes = writtenBytes - unsentBytes
        guard unsentBytes == 0 || sentBytes - ended.bytesBefore >= limits.stallBytes else { return close() }
        writeWindow = window(limits.stallMilliseconds, sentBytes)
    }

    private mutating func endReadWindow(_ ended: ProgressWindow) {
        switch awaited {
        case .nothing:
            readWindow = nil
        case .request, .end:
            close()
        case .head:
            // During a handshake, no response can be sent.
            if isInHandshake { close() } else { reject(ServerErrorResponse(status: 408)) }
        case .body:
            if receivedBytes - ended.bytesBefore >= limits.stallBytes {
                readWindow = window(limits.stallMilliseconds, receivedBytes)
            } else {
                reject(ServerErrorResponse(status: 408))
            }
        }
    }

    // MARK: Idle connections

    /// The eviction order of idle connections when there are too many. The lowest rank is closed first.
    struct IdleRank: Comparable {
        /// 0 for an old connection that has sent no request, 1 for a connection that has sent requests, and 2
        /// for a new connection, whose first request may be in transit.
        var group: Int
        var since: SteadyTime

        init(since: SteadyTime, wasUsed: Bool, at now: SteadyTime) {
            group = wasUsed ? 1 : now - since < .seconds(5) ? 2 : 0
            self.since = since
        }

        static func < (a: IdleRank, b: IdleRank) -> Bool { (a.group, a.since) < (b.group, b.since) }
    }

    /// Nil if a request is in progress.
    func idleRank(at now: SteadyTime) -> IdleRank? {
        awaited == .request ? IdleRank(since: awaitedSince, wasUsed: firstNumber > 0, at: now) : nil
    }
}
