import AMCore
import AMHTTPClient
import AMMessages
import AMNet
import AMSystem
import AMText
import Glibc
import Synchronization

@testable import AMServer
@testable import AMStore

/// A temporary directory for one test, removed with this object.
final class TestDirectory: Sendable {
    let path: String

    init() {
        var name = Array("/tmp/amserver-XXXXXX".utf8CString)
        path = mkdtemp(&name).map { String(cString: $0) } ?? "/tmp/amserver-none"
    }

    deinit { Self.remove(path) }

    private static func remove(_ path: String) {
        for name in SystemFile.names(in: path) where unlink(path + "/" + name) != 0 {
            remove(path + "/" + name)
        }
        rmdir(path)
    }

    func read(_ name: String) -> [UInt8] {
        let file = open(path + "/" + name, O_RDONLY)
        guard file >= 0 else { return [] }
        defer { close(file) }
        var bytes = [UInt8](repeating: 0, count: Int(lseek(file, 0, SEEK_END)))
        let count = pread(file, &bytes, bytes.count, 0)
        return Array(bytes.prefix(max(0, count)))
    }

    /// Creates a directory inside.
    func makeDirectory(_ name: String) { mkdir(path + "/" + name, 0o755) }

    /// Writes a file under another name and renames it, so that no reader sees half of it.
    func write(_ name: String, _ text: String) { write(name, Array(text.utf8)) }

    func write(_ name: String, _ bytes: [UInt8]) {
        let target = path + "/" + name
        let file = open(target + ".new", O_WRONLY | O_CREAT | O_TRUNC, 0o644)
        _ = Glibc.write(file, bytes, bytes.count)
        close(file)
        rename(target + ".new", target)
    }
}

/// A receiver that keeps its requests and responds with a fixed status.
final class TestReceiver: Sendable {
    let address: String
    let requests: AsyncStream<HTTPRequest>
    private let server: HTTPServer

    init(status: Int = 200) throws {
        let (stream, continuation) = AsyncStream.makeStream(of: HTTPRequest.self)
        requests = stream
        server = HTTPServer(configuration: HTTPServerConfiguration(listen: [.address("127.0.0.1:0")])) {
            continuation.yield($0)
            $1.respond(HTTPResponse(status: status))
        }
        address = try server.start()[0]
    }

    deinit { server.stop(deadlineMilliseconds: 0) }

    /// Waits for the next request.
    func next() async -> HTTPRequest? {
        var iterator = requests.makeAsyncIterator()
        return await iterator.next()
    }
}

final class TestLog: Sendable {
    private let lines = Mutex<[String]>([])

    func sink(_ level: LogLevel = .info) -> LogSink {
        var sink = LogSink(form: .logfmt, level: level) { _ in 0 }
        sink.put = { [self] bytes in lines.withLock { $0.append(String(decoding: bytes, as: UTF8.self)) } }
        return sink
    }

    var all: [String] { lines.withLock { $0 } }

    /// The level, message and fields of each line.
    var messages: [String] {
        all.map { line in
            let level = line.firstRange(of: "level=").map { line[$0.upperBound...] } ?? ""
            let message = level.firstRange(of: "msg=").map { level[$0.upperBound...] } ?? ""
            return level.prefix { $0 != " " } + " " + message.dropLast()
        }
    }
}

/// A server in this process, on free ports of the loopback interface.
final class TestNode: Sendable {
    struct Response: Equatable {
        var status: Int
        var text: String
        /// The headers `Access-Control-…`, by name.
        var cors: [String: String] = [:]
    }

    let directory: TestDirectory
    let log = TestLog()
    let server: Server
    private let client = HTTPClient()

    /// Starts with a configuration and flags; `change` sets options that have no flag.
    init(
        _ configuration: String, _ flags: [String] = [], in directory: TestDirectory = TestDirectory(),
        change: (inout ServerOptions) -> Void = { _ in }
    ) throws {
        self.directory = directory
        directory.write("alertmanager.yml", configuration)
        let isInCluster = flags.contains { $0.hasPrefix("--cluster.listen-address") }
        var options = try Self.options(
            ["--config.file=\(directory.path)/alertmanager.yml", "--storage.path=\(directory.path)/data"]
                + (isInCluster ? [] : ["--cluster.listen-address="]) + flags)
        if !flags.contains(where: { $0.hasPrefix("--web.listen-address") }) {
            options.listenAddresses = ["127.0.0.1:0"]
        }
        // A busy disk must not count as one that hangs.
        (options.journal.deadline, options.history.patience) = (.minutes(1), .minutes(1))
        change(&options)
        server = try Server(
            options, features: try FeatureFlags(options.features), sink: log.sink(),
            zones: ZoneFiles.database())
    }

    deinit { client.stop(graceMilliseconds: 0) }

    /// The options of a command line.
    static func options(_ arguments: [String]) throws -> ServerOptions {
        let outcome = try ServerOptions.parse(
            arguments, program: "amserver", version: "", readFile: { path in .failure(FlagError(path)) })
        switch outcome {
        case .run(let options, _, _): return options
        case .print(let text): throw FlagError(text)
        }
    }

    /// A configuration with one webhook that is notified at once.
    static func configuration(_ receiver: TestReceiver, path: String = "/hook") -> String {
        """
        route:
          receiver: team
          group_by: [alertname]
          group_wait: 1ms
          group_interval: 50ms
          repeat_interval: 1h
        receivers:
          - name: team
            webhook_configs:
              - url: http://\(receiver.address)\(path)
        """
    }

    func send(
        _ method: String, _ target: String, _ body: String = "", _ headers: [HTTPFields.Field] = []
    ) async throws -> Response {
        var fields = headers
        if !body.isEmpty { fields.append(.init("Content-Type", "application/json")) }
        let request = OutgoingRequest(
            method: method, url: "http://\(server.addresses[0])\(target)", headers: HTTPFields(fields),
            body: Array(body.utf8), timeoutMilliseconds: 120_000, keptBodyLimit: 1 << 24)
        let response = try await client.send(request)
        var result = Response(status: response.status, text: String(decoding: response.body, as: UTF8.self))
        for name in ["Access-Control-Allow-Origin", "Access-Control-Allow-Credentials"] {
            result.cors[name] = response.headers[name]
        }
        return result
    }

    func get(_ target: String) async throws -> Response { try await send("GET", target) }

    /// Posts one alert; `more` holds further JSON members.
    func post(_ name: String, _ more: String = "") async throws -> Response {
        try await send("POST", "/api/v2/alerts", "[{\"labels\":{\"alertname\":\"\(name)\"}\(more)}]")
    }

    /// Posts a silence of an hour.
    func silence(_ name: String, comment: String = "c") async throws -> Response {
        func time(_ moment: Timestamp) -> String {
            var bytes: [UInt8] = []
            moment.appendRFC3339(to: &bytes, fractionDigits: 3)
            return String(decoding: bytes, as: UTF8.self)
        }
        let now = SystemClock.now().wall
        let body = """
            {"matchers":[{"name":"alertname","value":"\(name)","isRegex":false,"isEqual":true}],
            "startsAt":"\(time(now))","endsAt":"\(time(now + .hours(1)))",
            "createdBy":"me","comment":"\(comment)"}
            """
        return try await send("POST", "/api/v2/silences", body)
    }

    /// The value of a metric, or nil if it is not exposed.
    func metric(_ name: String) async throws -> Double? {
        let page = try await get("/metrics").text
        for line in page.split(separator: "\n") where line.hasPrefix(name + " ") {
            return Double(line.dropFirst(name.count + 1))
        }
        return nil
    }
}
