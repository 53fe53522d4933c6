import AMClient
import AMConfig
import AMMessages
import AMText
import Synchronization

@testable import amtool

/// Runs amtool without files and sockets: records its output, and answers requests with a closure.
final class FakeMachine: Sendable {
    /// The result of a run.
    struct Outcome: Equatable {
        var out: String
        var errors = ""
        var code: Int32 = 0
    }

    /// Returns the status and the body of a response. The status 0 refuses the connection.
    typealias Server = @Sendable (_ method: String, _ target: String, _ body: String) -> (Int, String)

    /// The fixed time of all runs.
    static let now = Timestamp(seconds: 1_767_268_800)

    private let files: [String: [UInt8]]
    private let environment: [String: String]
    private let server: Server
    /// The headers of every response.
    private let headers: HTTPFields
    private let terminals: Set<Int32>
    private let isShellJob: Bool
    private let width: Int
    private let zones: ZoneDatabase
    /// The maximum size of any file, in bytes.
    private let fileLimit: Int
    private let output = Mutex<[Int: [UInt8]]>([:])
    private let writtenFiles = Mutex<[String: String]>([:])
    private let received = Mutex<[String]>([])
    private let credentials = Mutex<Set<HTTPClientOptions.Authorization>>([])

    init(
        files: [String: String] = [:], environment: [String: String] = ["HOME": "/home"],
        terminals: Set<Int32> = [], isShellJob: Bool = true, width: Int = 80,
        zones: ZoneDatabase = ZoneDatabase { _ in nil }, fileLimit: Int = .max,
        headers: HTTPFields = HTTPFields(), server: @escaping Server = { _, _, _ in (200, "[]") }
    ) {
        self.files = files.mapValues { Array($0.utf8) }
        self.environment = environment
        self.server = server
        self.headers = headers
        self.terminals = terminals
        self.isShellJob = isShellJob
        self.width = width
        self.zones = zones
        self.fileLimit = fileLimit
    }

    /// For files that are not in UTF-8.
    init(bytes files: [String: [UInt8]]) {
        self.files = files
        environment = ["HOME": "/home"]
        server = { _, _, _ in (200, "[]") }
        headers = HTTPFields()
        terminals = []
        isShellJob = true
        width = 80
        zones = ZoneDatabase { _ in nil }
        fileLimit = .max
    }

    /// The files that amtool wrote.
    var madeFiles: [String: String] { writtenFiles.withLock { $0 } }

    /// The method, target and body of each request, except the version check.
    var requests: [String] { received.withLock { $0 } }

    /// The credentials of all requests.
    var authorizations: Set<HTTPClientOptions.Authorization> { credentials.withLock { $0 } }

    func run(_ arguments: String...) async -> Outcome { await run(arguments) }

    func run(_ arguments: [String]) async -> Outcome {
        output.withLock { $0 = [:] }
        let code = await Program.run(arguments, in: tool)
        let all = output.withLock { $0 }
        return Outcome(
            out: String(decoding: all[1] ?? [], as: UTF8.self),
            errors: String(decoding: all[2] ?? [], as: UTF8.self), code: code)
    }

    private func put(_ bytes: [UInt8], on stream: Int) {
        output.withLock { $0[stream, default: []] += bytes }
    }

    private var tool: ToolEnvironment {
        let files = files
        let (whole, fileLimit) = (WholeFiles(), fileLimit)
        @Sendable func read(_ path: String) throws(FileAccess.Failure) -> [UInt8] {
            guard let bytes = files[path] else {
                throw FileAccess.Failure("open \(path): no such file or directory")
            }
            return try whole.read(path, limit: fileLimit) { _ in bytes }
        }
        return ToolEnvironment(
            environment: environment,
            files: FileAccess(
                read: read,
                glob: { (pattern) throws(FileAccess.Failure) in
                    if pattern == "[" { throw FileAccess.Failure("syntax error in pattern") }
                    return files.keys.filter { (try? GlobPattern(pattern).matches($0)) == true }.sorted()
                }),
            readWhole: { path in
                do throws(FileAccess.Failure) {
                    return .success(try read(path))
                } catch {
                    return .failure(ToolError(error.text))
                }
            },
            isDirectory: { path in
                if files[path] != nil { return false }
                return path == "." || files.keys.contains { $0.hasPrefix(path + "/") } ? true : nil
            },
            writeFile: { [self] path, bytes in
                if path.hasPrefix("/nowhere/") {
                    return .failure(ToolError("open \(path): no such file or directory"))
                }
                writtenFiles.withLock { $0[path] = String(decoding: bytes, as: UTF8.self) }
                return .success(())
            },
            hasInput: { files["/dev/stdin"] != nil },
            inputStatus: { _ in (files["/dev/stdin"] != nil, false) },
            zones: { [zones] in zones },
            userName: { "user" }, now: { Self.now }, steady: { 5 },
            isTerminal: { [terminals] in terminals.contains($0) }, isShellJob: { [isShellJob] in isShellJob },
            width: { [width] in width },
            out: { [self] in put($0, on: 1) }, outputFailure: { nil }, errors: { [self] in put($0, on: 2) },
            makeTransport: { [self] in
                { [self] request in
                    let body = String(decoding: request.body, as: UTF8.self)
                    let target = request.url.replacing("http://localhost:9093/api/v2", with: "")
                    _ = credentials.withLock { $0.insert(request.options.authorization) }
                    let (status, text) = server(request.method, target, body)
                    if target != "/status" || body != "" {
                        let record = [request.method, target, body].joined(separator: " ")
                        received.withLock { $0.append(record) }
                    }
                    if status == 0 {
                        return .failure(
                            TransportFailure(
                                .connection, operation: "Get", url: request.url, cause: "connection refused"))
                    }
                    return .success(
                        IncomingResponse(status: status, headers: headers, body: Array(text.utf8)))
                }
            }, runWithin: { _, work in await work() })
    }
}
