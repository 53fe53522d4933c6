import AMMessages
import AMSystem
import AMText

/// Receives requests.
extension ServerConnection {
    /// Whether the connection accepts input now. If not, the channel should not read.
    var acceptsInput: Bool {
        ignoresInput || (waitingInput.isEmpty && pending.count < limits.pipelined)
    }

    private var ignoresInput: Bool {
        switch receiving {
        case .ignored, .ended: true
        case .handshake, .nothing, .head, .body: false
        }
    }

    /// Whether the header section of a request is complete, but not its body.
    var isReceivingRequest: Bool {
        if case .body = receiving { true } else { false }
    }

    /// Whether the next bytes belong to a header section.
    var isBetweenRequests: Bool { !isReceivingRequest && waitingInput.isEmpty }

    var isInHandshake: Bool {
        if case .handshake = receiving { true } else { false }
    }

    mutating func receive(_ input: Input) {
        if acceptsInput { take(input) } else { waitingInput.append(input) }
    }

    /// Processes as much buffered input as possible, and returns whether any was processed.
    mutating func processWaitingInput() -> Bool {
        var hasTaken = false
        while pending.count < limits.pipelined, let input = waitingInput.popFirst() {
            take(input)
            hasTaken = true
        }
        return hasTaken
    }

    private mutating func take(_ input: Input) {
        switch input {
        case .closed: inputHasEnded()
        case _ where ignoresInput: break
        case .head(let head): begin(head)
        case .body(let bytes): append(bytes)
        case .end: finishRequest()
        case .malformed(let error): reject(error)
        }
    }

    // MARK: One request

    private mutating func begin(_ head: RequestHead) {
        var pending = PendingRequest(
            keepsAlive: head.keepsAlive && !isHTTP2, isHead: head.method == "HEAD", isHTTP10: head.isHTTP10)
        let request = HTTPRequest(
            method: head.method, target: head.path, headers: HTTPFields(head.fields), remote: remote)
        let policy = head.declaresBody || isHTTP2 ? bodyPolicy(request) : .read
        var bodyLimit = limits.bodyBytes
        switch policy {
        case .read: break
        case .readAtMost(let bytes): bodyLimit = min(bodyLimit, bytes)
        case .skip: (bodyLimit, pending.keepsAlive) = (.max, false)
        }
        receiving = .body(
            IncomingRequest(
                request: request, pending: pending, declaredLength: head.bodyLength,
                expectsContinue: head.expectsContinue && !head.isHTTP10, bodyLimit: bodyLimit))
        guard head.fields.count <= limits.headFields else { return reject(ServerErrorResponse(status: 431)) }
        if let error = head.problem(bodyLimit: bodyLimit) { return reject(error) }
        if policy == .skip { finishRequest() }
    }

    private mutating func append(_ bytes: [UInt8]) {
        guard case .body(var incoming) = receiving else { return }
        guard incoming.request.body.count + bytes.count <= incoming.bodyLimit else {
            return reject(ServerErrorResponse(status: 413))
        }
        receivedBytes += bytes.count
        incoming.pending.heldBytes += bytes.count
        let isWithinLimit = counters.holdBody(bytes.count) <= limits.allBodiesBytes
        // Drop the stored copy of `incoming` first. With two references to the body, appending would copy it.
        receiving = .nothing
        if isWithinLimit { incoming.append(bytes) }
        receiving = .body(incoming)
        if !isWithinLimit { reject(ServerErrorResponse(status: 503)) }
    }

    /// Passes the complete request to the application.
    private mutating func finishRequest() {
        guard case .body(let incoming) = receiving else { return }
        receiving = .nothing
        var request = incoming.pending
        if limits.responseMilliseconds > 0 {
            request.deadline = now.steady + .milliseconds(Int64(limits.responseMilliseconds))
        }
        if !request.keepsAlive { ignoreInput() }
        actions.append(.handle(incoming.request, number: firstNumber + pending.count))
        pending.append(request)
    }

    /// Responds with an error after the earlier responses, and accepts no further requests.
    mutating func reject(_ error: ServerErrorResponse) {
        counters.requestRejected()
        var request = PendingRequest()
        if case .body(let incoming) = receiving {
            request = incoming.pending
            refused(incoming.request, error.response)
        }
        request.keepsAlive = false
        request.response = error.response
        receiving = .ignored
        ignoreInput()
        pending.append(request)
    }

    // MARK: The end

    /// Accepts no further requests, but still records when the client closes its side.
    mutating func ignoreInput() {
        releaseIncomingRequest()
        if !ignoresInput { receiving = .ignored }
        while let input = waitingInput.popFirst() {
            if case .closed = input { receiving = .ended }
        }
    }

    /// Drops a request that is not complete.
    mutating func releaseIncomingRequest() {
        guard case .body(let incoming) = receiving else { return }
        counters.releaseBody(incoming.pending.heldBytes)
        receiving = .ignored
    }

    /// The client sends nothing more but may still wait for responses.
    private mutating func inputHasEnded() {
        ignoreInput()
        receiving = .ended
        switch output {
        case .nothing where pending.isEmpty: closeWhenSent()
        case .closed: close()
        default: break
        }
    }
}

extension ServerConnection.IncomingRequest {
    /// Appends a part of the body. A client may declare a huge length and then send nothing. So at most 1 MiB
    /// is reserved at first, and the full length only after more than 1 MiB has arrived.
    fileprivate mutating func append(_ bytes: [UInt8]) {
        let before = request.body.count
        let after = before + bytes.count
        let declared = declaredLength ?? 0
        if before == 0, after >= declared {
            request.body = bytes
            return
        }
        if before == 0 {
            request.body.reserveCapacity(max(min(declared, 1 << 20), after))
        } else if before <= 1 << 20, after > 1 << 20 {
            request.body.reserveCapacity(max(declared, after))
        }
        request.body += bytes
    }
}
