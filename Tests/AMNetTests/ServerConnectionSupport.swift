import AMMessages
import AMText
import Testing

@testable import AMNet

/// A client and a `ServerConnection` without a socket. It records the actions as strings.
struct SimulatedConnection {
    private(set) var connection: ServerConnection
    let counters: ServerCounters
    /// What the connection did, e.g. `handle 0 GET /` or `send HTTP/1.1 200 OK`.
    private(set) var actions: [String] = []
    /// The closures of streamed responses that are to be called.
    private(set) var streams: [(next: @Sendable () -> [UInt8]?, number: Int)] = []
    /// Whether the client reads all bytes at once.
    var clientReads = true
    /// The bytes that the client has not read.
    private(set) var unsent = 0
    /// The time since the connection was accepted, in milliseconds.
    private(set) var clock: Int64 = 0

    init(
        counters: ServerCounters = ServerCounters(),
        change: (inout HTTPServerConfiguration) -> Void = { _ in }
    ) {
        var configuration = HTTPServerConfiguration(listen: [])
        change(&configuration)
        self.counters = counters
        connection = ServerConnection(
            remote: "192.0.2.1:50000", configuration: configuration, counters: counters, at: Self.time(0))
    }

    static func time(_ milliseconds: Int64) -> Now {
        let passed = GoDuration.milliseconds(milliseconds)
        return Now(
            wall: Timestamp(seconds: 1_700_000_000) + passed, steady: SteadyTime(nanoseconds: 0) + passed)
    }

    /// Passes an event, as `ServerConnectionHandler` does. Returns the actions that followed.
    @discardableResult
    mutating func handle(_ event: ServerConnection.Event) -> [String] {
        let before = actions.count
        var isDone = false
        var next = event
        while !isDone {
            let caused = connection.handle(next, at: Self.time(clock))
            for action in caused { note(action) }
            if clientReads { unsent = 0 }
            isDone = !connection.waitsForClient || (caused.isEmpty && isReport(next))
            next = .unsent(unsent)
        }
        return Array(actions[before...])
    }

    private func isReport(_ event: ServerConnection.Event) -> Bool {
        if case .unsent = event { true } else { false }
    }

    private mutating func note(_ action: ServerConnection.Action) {
        switch action {
        case .handle(let request, let number):
            let body = request.body.isEmpty ? "" : " \(String(decoding: request.body, as: UTF8.self))"
            actions.append("handle \(number) \(request.method) \(request.target)\(body)")
        case .send(let bytes):
            unsent += bytes.count
            let text = String(decoding: bytes, as: UTF8.self)
            let line = text.split(separator: "\r\n").first ?? ""
            actions.append(bytes.count > 1_000 ? "send \(bytes.count) bytes" : "send \(line)")
        case .sendHead(let status, _): actions.append("send head \(status)")
        case .produce(let next, let number):
            streams.append((next, number))
            actions.append("produce \(number)")
        case .subscribe(_, let number): actions.append("subscribe \(number)")
        case .closeOutput: actions.append("close output")
        case .close: actions.append("close")
        }
    }

    // MARK: The client

    /// Sends the header section of a request.
    @discardableResult
    mutating func sendHead(_ line: String, _ fields: [String: String] = [:], version: String = "1.1")
        -> [String]
    {
        let parts = line.split(separator: " ").map(String.init)
        var all = [HTTPFields.Field("Host", "h")]
        for (name, value) in fields.sorted(by: <) { all.append(.init(name, value)) }
        let keepsAlive = version == "1.1" && fields["Connection"] != "close"
        let head = RequestHead(
            method: parts[0], target: parts[1], fields: all, isHTTP10: version == "1.0",
            keepsAlive: keepsAlive)
        handle(.bytesArrived)
        return handle(.received(.head(head)))
    }

    @discardableResult
    mutating func sendBody(_ text: String) -> [String] {
        handle(.bytesArrived)
        return handle(.received(.body(Array(text.utf8))))
    }

    /// Sends a complete request.
    @discardableResult
    mutating func send(_ line: String, _ fields: [String: String] = [:], body: String = "") -> [String] {
        let before = actions.count
        sendHead(line, fields)
        if !body.isEmpty { sendBody(body) }
        handle(.received(.end))
        return Array(actions[before...])
    }

    /// The client reads some of the bytes that were sent.
    @discardableResult
    mutating func take(_ bytes: Int) -> [String] {
        unsent -= bytes
        return handle(.unsent(unsent))
    }

    // MARK: The server

    @discardableResult
    mutating func respond(_ number: Int, status: Int = 200, _ body: HTTPBody = .bytes([])) -> [String] {
        handle(.response(HTTPResponse(status: status, body: body), to: number))
    }

    /// Lets time pass, with the timers that are due. Returns the actions that followed.
    @discardableResult
    mutating func wait(_ milliseconds: Int64) -> [String] {
        let before = actions.count
        let end = clock + milliseconds
        while let due = connection.wakeAt, due <= Self.time(end).steady {
            clock = due.nanoseconds / 1_000_000
            handle(.unsent(unsent))
            handle(.timer)
        }
        clock = end
        return Array(actions[before...])
    }
}
