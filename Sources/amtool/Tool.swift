import AMClient
import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText

/// One run of a command.
struct Tool: Sendable {
    static let defaultURL = "http://localhost:9093"

    let options: ToolOptions
    let system: ToolEnvironment
    let features: FeatureFlags
    private let deadline: UInt64

    init(_ options: ToolOptions, _ environment: ToolEnvironment) throws(ToolError) {
        self.options = options
        self.system = environment
        features = try FeatureFlags(options.features)
        deadline = environment.steady() &+ UInt64(max(0, options.timeout.nanoseconds))
    }

    /// Runs the action of a command, after the steps that all commands share.
    func run(_ action: ToolCommand.Action) async throws(ToolError) {
        for path in [options.httpConfigFile] where !path.isEmpty { try checkFile(path) }
        for line in features.lines { log(line) }
        try await action(self)()
    }

    // Output.

    /// Writes to standard output, with control characters made visible. In JSON they are already escaped
    /// (`VisibleText.json`).
    /// - Parameter isPainted: Whether the text may have colours from `TerminalStyle`. All untrusted strings
    ///   in it must then have passed through `TerminalStyle` or `VisibleText`.
    func write(_ text: String, isPainted: Bool = false) {
        system.out(Array(VisibleText.shown(text, keepsColors: isPainted && paint.isOn).utf8))
    }

    func warn(_ text: String) { system.errors(Array((VisibleText.shown(text) + "\n").utf8)) }

    func log(_ line: LogLine) {
        system.errors(line.logfmt(at: system.now(), offsetSeconds: 0) + [0x0A])
    }

    var formats: OutputFormats {
        OutputFormats(options, paint: paint, width: fittingWidth, zone: system.zones().local)
    }

    /// The formats for commands that Alertmanager's amtool has too. Times keep the server's offset.
    var originalFormats: OutputFormats {
        OutputFormats(options, paint: paint, width: fittingWidth, zone: nil)
    }

    var paint: TerminalStyle {
        TerminalStyle(
            options.color, isTerminal: system.isTerminal(1), environment: system.environment)
    }

    /// The maximum width of tables, or nil if standard output is not a terminal.
    private var fittingWidth: Int? { system.isTerminal(1) ? system.width() : nil }

    /// Throws if there is no file at the path. Alertmanager's command line checks this, too.
    func checkFile(_ path: String) throws(ToolError) {
        switch system.isDirectory(path) {
        case nil: throw ToolError("path '\(path)' does not exist")
        case true?: throw ToolError("'\(path)' is a directory")
        case false?: break
        }
    }
}

// The server.
extension Tool {
    /// What `--timeout` limits.
    enum Timing { case wholeCommand, eachRequest }

    /// A client for the server, after the version check.
    func client(timing: Timing = .wholeCommand) async throws(ToolError) -> AlertmanagerClient {
        try await clientAndVersion(timing: timing).client
    }

    /// Returns a client and the server's major and minor version, which is nil if it is not known.
    func clientAndVersion(
        timing: Timing = .wholeCommand
    ) async throws(ToolError) -> (client: AlertmanagerClient, version: [Int]?) {
        var clientOptions = ClientOptions()
        clientOptions.environment = system.environment
        if !options.httpConfigFile.isEmpty { clientOptions.http = try httpOptions() }
        try addToken(to: &clientOptions)
        let send = system.makeTransport()
        let (environment, isVerbose) = (system, options.isVerbose)
        // With `.eachRequest`, the command has no overall deadline. A long one, such as `silence import`, may
        // then continue as long as the server responds.
        let timeout = Int(clamping: max(0, options.timeout.nanoseconds) / 1_000_000)
        let deadline = timing == .eachRequest ? nil : deadline
        let writeLog: @Sendable (LogLine) -> Void = { log($0) }
        let client: AlertmanagerClient
        do throws(ClientError) {
            client = try AlertmanagerClient(
                options.url.isEmpty ? Self.defaultURL : options.url, options: clientOptions,
                timeout: {
                    guard let deadline else { return timeout }
                    let now = environment.steady()
                    return now < deadline ? Int((deadline - now + 999_999) / 1_000_000) : 0
                }
            ) { request in
                if request.timeoutMilliseconds < 1 {
                    return .failure(Self.timeout(of: request))
                }
                let outcome = await send(request)
                if isVerbose { writeLog(Self.line(request, outcome)) }
                return outcome
            }
        } catch {
            throw ToolError(error.description)
        }
        return (client, options.checksVersion ? await compareVersions(client) : nil)
    }

    private static func timeout(of request: OutgoingRequest) -> TransportFailure {
        let operation = request.method.prefix(1) + request.method.dropFirst().lowercased()
        return TransportFailure(
            .timeout, operation: String(operation), url: request.url, cause: "context deadline exceeded")
    }

    private static func line(
        _ request: OutgoingRequest, _ outcome: Result<IncomingResponse, TransportFailure>
    ) -> LogLine {
        let end =
            switch outcome {
            case .success(let response): LogField("status", .int(response.status))
            case .failure(let failure): LogField("err", failure.text)
            }
        return LogLine(
            .debug, "Request", [LogField("method", request.method), LogField("url", request.url), end])
    }

    private func httpOptions() throws(ToolError) -> HTTPClientOptions {
        let path = options.httpConfigFile
        do {
            var settings = try HTTPClientSettings.section.read(
                try system.files.read(path), onto: .standard,
                environment: DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil }))
            settings.resolvePaths(in: FilePath.directory(of: path))
            return try HTTPClientOptions(settings, system.files)
        } catch let error as ConfigError {
            throw ToolError("failed to load HTTP config file: \(error.text)", hasBlankLine: false)
        } catch let error as FileAccess.Failure {
            throw ToolError("failed to load HTTP config file: \(error.text)", hasBlankLine: false)
        } catch {
            throw ToolError(
                "failed to load HTTP config file: \(String(describing: error))", hasBlankLine: false)
        }
    }

    /// Warns if the server has another version.
    /// - Returns: The server's major and minor version, or nil if it is not known.
    private func compareVersions(_ client: AlertmanagerClient) async -> [Int]? {
        // The command itself reports a server that cannot be reached.
        guard let serverVersion = try? await client.status().version.version else { return nil }
        let toolVersion = ProgramVersion.compatible
        let version = Self.minor(serverVersion)
        if let version, let own = Self.minor(toolVersion), own != version {
            warn(
                "Warning: amtool version (\(toolVersion)) and alertmanager version (\(serverVersion)) "
                    + "are different.")
        }
        return version
    }

    private static func minor(_ version: String) -> [Int]? {
        let parts = version.split(separator: ".", omittingEmptySubsequences: false).prefix(2)
        let numbers = parts.compactMap { Int($0) }
        return numbers.count == 2 ? numbers : nil
    }

    /// Runs a request and converts its error.
    func ask<Value>(
        _ question: () async throws(ClientError) -> Value
    ) async throws(ToolError) -> Value {
        do throws(ClientError) {
            return try await question()
        } catch {
            throw ToolError(error.description)
        }
    }
}
