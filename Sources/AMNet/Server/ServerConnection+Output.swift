import AMMessages
import AMText

/// Writes responses.
extension ServerConnection {
    /// Writing pauses while more than this many bytes are unsent. It equals the high watermark of a SwiftNIO
    /// channel, so the channel reports a writability change when writing can resume.
    static let maxUnsentBytes = 64 << 10

    private var hasCapacity: Bool { unsentBytes <= Self.maxUnsentBytes }

    /// Whether the connection must wait until the client has read more bytes.
    var waitsForClient: Bool {
        switch output {
        case .nothing: pending.first?.response != nil
        case .bytes, .closing: true
        case .stream(let stream): !stream.isProducing
        case .closed, .gone: false
        }
    }

    /// Whether the last response is written.
    var isClosing: Bool {
        switch output {
        case .nothing, .bytes, .stream: false
        case .closing, .closed, .gone: true
        }
    }

    /// Stores the response to a request. Does nothing if there is one already.
    mutating func take(_ response: HTTPResponse, to number: Int) {
        let index = number - firstNumber
        guard pending.indices.contains(index), pending[index].response == nil else { return }
        pending[index].response = response
    }

    /// Writes as much of the available responses as backpressure allows.
    mutating func write() {
        while true {
            switch output {
            case .nothing:
                guard let request = pending.first else { return sendContinue() }
                guard let response = request.response, hasCapacity else { return }
                begin(response, to: request)
            case .bytes(let rest, let isLast):
                guard hasCapacity else { return }
                let slice = rest.prefix(Self.maxUnsentBytes)
                send(slice)
                output = .bytes(rest[slice.endIndex...], isLast: isLast)
                if slice.endIndex == rest.endIndex { finishResponse(isLast: isLast) }
            case .stream(var stream):
                if case .subscribe = stream.next, isEnding {
                    finish(stream)
                    continue
                }
                guard hasCapacity, !stream.isProducing else { return }
                stream.isProducing = true
                output = .stream(stream)
                actions.append(stream.next)
            case .closing, .closed, .gone:
                return
            }
        }
    }

    private mutating func send(_ bytes: ArraySlice<UInt8>) {
        writtenBytes += bytes.count
        unsentBytes += bytes.count
        actions.append(.send(bytes))
    }

    private mutating func send(_ text: String) { send(Array(text.utf8)[...]) }

    private mutating func sendContinue() {
        guard case .body(var incoming) = receiving, incoming.expectsContinue else { return }
        incoming.expectsContinue = false
        receiving = .body(incoming)
        if isHTTP2 {
            actions.append(.sendHead(status: 100, []))
        } else {
            send("HTTP/1.1 100 Continue\r\n\r\n")
        }
    }

    // MARK: One response

    private mutating func begin(_ response: HTTPResponse, to request: PendingRequest) {
        var head = ResponseHead(response, to: request)
        if isDone(after: 1) { head.isLast = true }
        if isHTTP2 {
            actions.append(.sendHead(status: head.status, head.http2Fields(at: now.wall)))
        } else {
            send(head.encoded(at: now.wall)[...])
        }
        // Clear the stored body. Otherwise `pending` would keep a large one in memory until its last byte is
        // written.
        pending[0].response?.body = .bytes([])
        switch response.body {
        case .bytes(let bytes) where head.hasBody && !bytes.isEmpty:
            output = .bytes(bytes[...], isLast: head.isLast)
        case .stream(let next) where head.hasBody:
            beginStream(.produce(next, number: firstNumber), head)
        case .live(let next) where head.hasBody:
            beginStream(.subscribe(next, number: firstNumber), head)
        default:
            finishResponse(isLast: head.isLast)
        }
    }

    private mutating func beginStream(_ next: Action, _ head: ResponseHead) {
        output = .stream(
            ResponseStream(next: next, isChunked: head.isChunked && !isHTTP2, isLast: head.isLast))
    }

    private mutating func finish(_ stream: ResponseStream) {
        if stream.isChunked { send("0\r\n\r\n") }
        finishResponse(isLast: stream.isLast)
    }

    /// Writes a piece of the streamed response to the request with this number. A nil piece ends the
    /// response.
    mutating func take(_ piece: [UInt8]?, of number: Int) {
        guard number == firstNumber, case .stream(var stream) = output, stream.isProducing else { return }
        stream.isProducing = false
        output = .stream(stream)
        guard let piece else { return finish(stream) }
        // An empty chunk would end the response.
        guard !piece.isEmpty else { return }
        if stream.isChunked { send("\(String(piece.count, radix: 16))\r\n") }
        send(piece[...])
        if stream.isChunked { send("\r\n") }
    }

    /// Finishes the first pending request, whose response is completely written.
    private mutating func finishResponse(isLast: Bool) {
        output = .nothing
        firstNumber += 1
        counters.releaseBody(pending.removeFirst().heldBytes)
        if isLast || isDone(after: 0) { closeOutput() }
    }

    /// Whether no request will follow after the first `count` pending ones.
    private func isDone(after count: Int) -> Bool { pending.count == count && isBetweenRequests && isEnding }

    /// Whether the server stops or the client has closed its side.
    private var isEnding: Bool {
        if case .ended = receiving { true } else { isStopping }
    }

    // MARK: Closing

    /// Closes the server's side after the last response.
    private mutating func closeOutput() {
        ignoreInput()
        output = .closing
        actions.append(.closeOutput)
    }

    /// Closes the connection, but not before the client has the last responses.
    mutating func closeWhenSent() {
        if unsentBytes == 0 { close() } else { closeOutput() }
    }

    mutating func outputHasClosed() {
        output = .closed
        if case .ended = receiving { close() }
    }

    /// Responds to a plain HTTP request on a TLS port. Source: Go net/http server.go `serve`.
    mutating func rejectPlainRequest() {
        send("HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n")
        closeOutput()
    }
}
