import CEpoll
import Glibc

/// The response to a request.
struct Response {
    var status = 0
    /// The length of the body, in bytes.
    var length = 0
    /// Empty unless the request has `keepsBody`.
    var body: [UInt8] = []
    /// The time from the first sent to the last received byte, in nanoseconds.
    var duration: UInt64 = 0
}

/// A persistent connection to the server, with one request at a time. The kernel discards bodies that are not
/// needed, so that reading 80 MB costs the client little.
final class HTTPConnection: Watcher {
    private enum State {
        case idle, head, body(Int), chunkSize, chunk(Int), trailer
    }

    private let loop: EventLoop
    private let socket: Int32
    private var state = State.idle
    private var outgoing: [UInt8] = []
    private var sent = 0
    private var waitsToWrite = false
    private var buffer = [UInt8](repeating: 0, count: 65_536)
    private var filled = 0
    private var used = 0
    private var keepsBody = false
    private var response = Response()
    private var began: UInt64 = 0
    private var finished: ((Response) throws(BenchError) -> Void)?
    /// If set, gets each chunk of a kept body, which is then not stored in the response.
    var onChunk: (([UInt8]) throws(BenchError) -> Void)?

    init(loop: EventLoop, port: UInt16) throws(BenchError) {
        guard let socket = try Loopback.connect(port: port) else {
            throw BenchError("the server does not listen on port \(port)")
        }
        self.loop = loop
        self.socket = socket
        try loop.add(socket, self)
    }

    /// Whether the connection is closed. A server may close idle ones.
    private(set) var isClosed = false

    func end() {
        guard !isClosed else { return }
        isClosed = true
        loop.remove(socket)
        close(socket)
    }

    /// Sends a request. The event loop calls `finished` with the response.
    func send(
        _ request: [UInt8], keepsBody: Bool = false,
        finished: @escaping (Response) throws(BenchError) -> Void
    ) throws(BenchError) {
        precondition(self.finished == nil, "one request at a time")
        self.finished = finished
        self.keepsBody = keepsBody
        outgoing = request
        sent = 0
        response = Response()
        state = .head
        began = Clock.now()
        try write()
    }

    func ready(readable: Bool, writable: Bool) throws(BenchError) {
        if writable { try write() }
        if readable { try read() }
    }

    private func write() throws(BenchError) {
        while sent < outgoing.count {
            let count = outgoing.withUnsafeBytes { bytes in
                Glibc.send(socket, bytes.baseAddress?.advanced(by: sent), bytes.count - sent, 0)
            }
            if count > 0 {
                sent += count
            } else if errno == EAGAIN {
                break
            } else {
                throw BenchError("sending a request failed: \(LastError.text())")
            }
        }
        let waits = sent < outgoing.count
        if waits != waitsToWrite {
            waitsToWrite = waits
            try loop.change(socket, writing: waits)
        }
    }

    /// Reads the available bytes, and discards those of a body that is not needed.
    private func read() throws(BenchError) {
        var rounds = 0
        while rounds < 16 {
            rounds += 1
            let skipped = try discard()
            if skipped > 0 { continue }
            if used == filled { (used, filled) = (0, 0) }
            let room = buffer.count - filled
            let count = buffer.withUnsafeMutableBytes { bytes in
                recv(socket, bytes.baseAddress?.advanced(by: filled), room, 0)
            }
            if count == 0, case .idle = state {
                end()
                return
            }
            guard count != 0 else { throw BenchError("the server closed a connection") }
            guard count > 0 else {
                if errno == EAGAIN { return }
                throw BenchError("reading an answer failed: \(LastError.text())")
            }
            filled += count
            try parse()
            if case .idle = state { return }
        }
    }

    /// Discards bytes of a body without copying them. Returns their number.
    private func discard() throws(BenchError) -> Int {
        guard !keepsBody, used == filled else { return 0 }
        let left: Int
        switch state {
        case .body(let rest), .chunk(let rest): left = rest - 2
        default: return 0
        }
        guard left > 4096 else { return 0 }
        let count = recv(socket, nil, min(left, 4 << 20), Int32(MSG_TRUNC))
        guard count > 0 else { return 0 }
        switch state {
        case .body(let rest): state = .body(rest - count)
        case .chunk(let rest): state = .chunk(rest - count)
        default: break
        }
        response.length += count
        return count
    }

    /// Parses the bytes in the buffer.
    private func parse() throws(BenchError) {
        while true {
            switch state {
            case .idle:
                return
            case .head:
                guard let line = takeHead() else { return }
                try readHead(line)
            case .body(let rest):
                let count = take(rest, ofBody: rest)
                state = .body(rest - count)
                if rest == count {
                    try finish()
                    return
                }
                if used == filled { return }
            case .chunkSize:
                guard let line = takeLine() else { return }
                let size = Int(line.prefix { $0 != ";" }, radix: 16) ?? 0
                state = size == 0 ? .trailer : .chunk(size + 2)
            case .chunk(let rest):
                let count = take(rest, ofBody: max(rest - 2, 0))
                state = rest == count ? .chunkSize : .chunk(rest - count)
                if rest == count { try onChunk?(exchange(&response.body, with: [])) }
                if used == filled { return }
            case .trailer:
                guard let line = takeLine() else { return }
                if line.isEmpty {
                    try finish()
                    return
                }
            }
        }
    }

    private func finish() throws(BenchError) {
        state = .idle
        response.duration = Clock.now() - began
        let then = finished
        finished = nil
        let result = response
        response = Response()
        try then?(result)
    }

    private func readHead(_ head: Substring) throws(BenchError) {
        var length = 0
        var isChunked = false
        for (number, line) in head.split(separator: "\r\n").enumerated() {
            if number == 0 {
                response.status = Int(line.dropFirst(9).prefix(3)) ?? 0
                continue
            }
            guard let colon = line.firstIndex(of: ":") else { continue }
            let value = line[line.index(after: colon)...].drop { $0 == " " }
            switch line[..<colon].lowercased() {
            case "content-length": length = Int(value) ?? 0
            case "transfer-encoding": isChunked = value.lowercased() == "chunked"
            default: break
            }
        }
        if isChunked {
            state = .chunkSize
        } else if length > 0 {
            state = .body(length)
        } else {
            try finish()
        }
    }

    /// Removes up to `rest` bytes from the buffer. The first `ofBody` of them belong to the body.
    private func take(_ rest: Int, ofBody: Int) -> Int {
        let count = min(rest, filled - used)
        let body = min(count, ofBody)
        if keepsBody { response.body += buffer[used..<(used + body)] }
        response.length += body
        used += count
        return count
    }

    private func takeHead() -> Substring? {
        var at = used
        while at + 3 < filled {
            if buffer[at] == 13, buffer[at + 1] == 10, buffer[at + 2] == 13, buffer[at + 3] == 10 {
                let text = String(decoding: buffer[used..<at], as: UTF8.self)
                used = at + 4
                return text[...]
            }
            at += 1
        }
        compactBuffer()
        return nil
    }

    private func takeLine() -> Substring? {
        var at = used
        while at + 1 < filled {
            if buffer[at] == 13, buffer[at + 1] == 10 {
                let text = String(decoding: buffer[used..<at], as: UTF8.self)
                used = at + 2
                return text[...]
            }
            at += 1
        }
        compactBuffer()
        return nil
    }

    /// Moves an incomplete line to the start of the buffer.
    private func compactBuffer() {
        guard used > 0 else { return }
        let rest = Array(buffer[used..<filled])
        buffer.replaceSubrange(0..<rest.count, with: rest)
        (used, filled) = (0, rest.count)
    }
}
