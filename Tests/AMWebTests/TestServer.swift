import AMBytes
import AMConfig
import AMCore
import AMEngineTesting
import AMMessages
import AMNotify
import AMTesting
import AMText
import AMWeb
import Synchronization

/// The HTTP interface with a live engine, without sockets, threads or clocks.
struct TestServer {
    @Boxed var app: WebApp
    @Boxed var value: Alertmanager
    /// The contents of the journal.
    @Boxed var disk = JournalContents()
    var now: Now
    var configuration: ConfigurationStatus
    var gate: WebGate
    var passwordChecks = BasicAuthCache()
    var timeout: RequestTimeout?
    var http = HTTPMetrics()
    var concurrencyLimit = ConcurrencyLimit(limit: 8)
    /// The configuration file that a reload reads.
    var file: String
    /// How long each request takes.
    var pace = GoDuration.milliseconds(3)
    private(set) var log: [LogLine] = []
    /// What timers and `take` have caused, and the notifications that requests have caused.
    var effects: [Effect] = []
    private var check = EngineCheck()
    private var wakeAt: SteadyTime?
    private var nextRequest: UInt64 = 1
    private var generation = 0

    init(
        file: String, flags: [String] = [], files: [String: String] = [:], cluster: ClusterSettings? = nil
    ) throws {
        let start = Timestamp(seconds: 1_795_248_000, nanoseconds: 500_123_456)
        now = Now(wall: start, steady: SteadyTime(nanoseconds: 1_000_000_000))
        let version = VersionInfo(
            version: "0.34.0", revision: "abc", branch: "main", buildUser: "me", buildDate: "today",
            goVersion: "swift6.3", os: "linux", architecture: "amd64")
        var web = WebOptions(version: version, startedAt: start)
        var security = WebSecurity()
        var options = EngineOptions(dispatchAt: now.steady)
        options.cluster = cluster
        for flag in flags {
            let parts = flag.split(separator: "=", maxSplits: 1).map(String.init)
            let argument = parts.count > 1 ? parts[1] : ""
            switch parts[0] {
            case "--cluster.listen-address": break
            case "--dispatch.start-delay":
                options.dispatchAt = now.steady + (try GoDuration.parse(argument))
            case "--web.ack-key-file": web.hasAckLinks = true
            case "--enable-feature":
                if argument.contains("classic-mode") { options.dialect = .classic }
                if argument.contains("utf8-strict-mode") { options.dialect = .utf8 }
                web.namesGroups = argument.contains("group-key-in-metrics")
                web.namesReceivers = argument.contains("receiver-name-in-metrics")
            case "--alerts.per-alertname-limit": options.perAlertnameLimit = Int(argument) ?? 0
            case "--silences.max-silences": options.maxSilences = Int(argument) ?? 0
            case "--silences.max-silence-size-bytes": options.maxSilenceSize = Int(argument) ?? 0
            case "--web.route-prefix":
                let names = (web.namesGroups, web.namesReceivers)
                web = WebOptions(routePrefix: argument, version: version, startedAt: start)
                (web.namesGroups, web.namesReceivers) = names
            case "--web.read-only": web.interface.isReadOnly = true
            case "--web.user-header": web.interface.userHeader = argument
            case "--web.max-streams": web.interface.maxStreams = Int(argument) ?? 0
            case "--web.timeout":
                timeout = RequestTimeout(argument == "1ns" ? GoDuration(nanoseconds: 1) : .zero)
            case "--web.config.file":
                security = Self.security(files[String(argument.dropFirst("$DIR/".count))] ?? "")
            default: throw Unknown(flag: flag)
            }
        }
        web.dialect = options.dialect
        web.integrations = IntegrationCatalogue.known.compatibleNames
        web.perAlertnameLimit = options.perAlertnameLimit
        app = WebApp(web)
        gate = WebGate(userHeader: web.interface.userHeader) { Self.address($0) }
        gate.security = security
        self.file = file
        let loaded = try Self.load(file).get()
        configuration = ConfigurationStatus(
            original: loaded.original, hash: 12_345, isCurrent: true, loadedAt: start)
        value = Alertmanager(
            options: options, settings: loaded.settings, randomSource: SeededRandom(seed: 7), now: now)
        wakeAt = now.steady
    }

    struct Unknown: Error { var flag: String }

    var security: WebSecurity {
        get { gate.security }
        set { gate.security = newValue }
    }

    /// Parses an IPv4 address.
    static func address(_ text: String) -> IPAddress? {
        IPAddress(text.split(separator: ".").compactMap { UInt8($0) })
    }

    /// Decides as the server does, with the password compared.
    mutating func decide(_ request: HTTPRequest, needing access: Access) -> WebGate.Decision {
        let decision = gate.decide(request, needing: access, passwordChecks)
        guard case .needsBcrypt(let question) = decision else { return decision }
        let isMatch = Bcrypt.matches(password: question.password, hash: question.hash)
        passwordChecks.remember(question.key, isMatch: isMatch)
        return gate.decide(request, needing: access, passwordChecks)
    }

    /// Runs and checks one turn, and writes its changes. Its effects are left to the caller.
    mutating func step(_ input: Input) -> Turn {
        let turn = value.turn([input], at: now)
        for change in turn.changes { disk.apply(change) }
        check.verify(value, disk, after: turn)
        return turn
    }

    /// Passes an input to the engine.
    mutating func take(_ input: Input) {
        let turn = step(input)
        wakeAt = turn.wakeAt
        effects += turn.effects
    }

    /// Answers a request and lets its duration pass.
    mutating func respond(_ request: HTTPRequest) -> HTTPResponse {
        defer { pass(pace) }
        let match = app.match(request)
        let caller: Caller
        switch decide(request, needing: match.access) {
        case .allowed(let found): caller = found
        case .denied(let response): return response
        case .needsBcrypt: return HTTPResponse(status: 599)
        }
        if let timeout, timeout.deadline(from: now.steady) <= now.steady + pace { return timeout.response }
        let route = match.route(caller)
        log += route.log
        if let rejection = concurrencyLimit.enter(method: request.method) {
            return security.marked(rejection)
        }
        let response = perform(route.action, request)
        if let rejection = app.rejection(of: request, with: response, { context }),
            let line = http.rejectedBodies.note(rejection, of: request, at: now.steady)
        {
            log.append(line)
        }
        concurrencyLimit.leave(method: request.method)
        var size = 0
        if case .bytes(let body) = response.body { size = body.count }
        http.record(
            route, .init(method: request.method, status: response.status, seconds: 0.002, bytes: size))
        return security.marked(response)
    }

    /// Lets time pass; the engine is woken when it asks for it.
    mutating func pass(_ duration: GoDuration) {
        let end = now.steady + duration
        while let wake = wakeAt, wake <= end {
            let moment = max(wake, now.steady)
            advance(to: moment)
            take(.wake)
        }
        advance(to: end)
    }

    private mutating func advance(to moment: SteadyTime) {
        now.wall = now.wall + (moment - now.steady)
        now.steady = moment
    }

    var context: ResponseContext {
        ResponseContext(view: value.view(), now: now, configuration: configuration) { $0.route.route.labels }
    }

    private mutating func perform(_ action: WebAction, _ request: HTTPRequest) -> HTTPResponse {
        switch action {
        case .respond(let response): return response
        case .read(let make): return make(context)
        case .decode(let next), .convert(let next), .inspect(let next): return perform(next(context), request)
        case .input(let make, let makeResponse):
            let id = RequestID(number: nextRequest)
            nextRequest += 1
            let turn = step(make(id))
            wakeAt = turn.wakeAt
            for case .log(let line) in turn.effects { log.append(line) }
            for case .deliver(let sent) in turn.effects { effects.append(.deliver(sent)) }
            for case .reply(id, let reply) in turn.effects { return makeResponse(reply) }
            return HTTPResponse(status: 599)
        case .reload(_, let makeResponse): return makeResponse(reload())
        case .scrape(let make):
            var process = ProcessSnapshot()
            process.cpuSeconds = 1.5
            process.startTime = 1.7952495401468148e9
            http.scrapesInFlight = 1
            return make(
                context,
                ScrapeFacts(
                    process: process, server: ServerSnapshot(), http: http, limit: concurrencyLimit))
        }
    }

    private mutating func reload() -> ReloadOutcome {
        switch Self.load(file) {
        case .failure(let error):
            configuration.isCurrent = false
            configuration.failure = (now.wall, error.text)
            return .failed(error.text)
        case .success(let loaded):
            generation += 1
            configuration = ConfigurationStatus(
                original: loaded.original, hash: 12_346, isCurrent: true, loadedAt: now.wall)
            wakeAt = step(.reload(loaded.settings, generation: generation)).wakeAt
            return .done
        }
    }

    private static func load(_ text: String) -> Result<(settings: Settings, original: String), ConfigError> {
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        do throws(ConfigError) {
            let loader = ConfigurationLoader(catalogue: .known, environment: environment)
            let loaded = try loader.load(Array(text.utf8), directory: ".")
            return .success((loaded.settings, loaded.original))
        } catch {
            return .failure(error)
        }
    }

    /// Reads the few lines of a web configuration file that tests use.
    private static func security(_ text: String) -> WebSecurity {
        var security = WebSecurity()
        var section = ""
        for line in text.split(separator: "\n") {
            let indent = line.prefix { $0 == " " }.count
            let parts = line.split(separator: ":", maxSplits: 1).map {
                String($0.drop { $0 == " " })
            }
            if indent == 0 { section = parts[0] }
            if parts.count < 2 || parts[1].isEmpty { continue }
            if section == "basic_auth_users" { security.users[parts[0]] = parts[1] }
            if section == "http_server_config", indent == 4 {
                security.headers.append(.init(parts[0], parts[1]))
            }
        }
        return security
    }
}

/// The whole body of a response.
func bytes(_ response: HTTPResponse) -> [UInt8] {
    switch response.body {
    case .bytes(let bytes): return bytes
    case .stream(let next):
        var all: [UInt8] = []
        while let piece = next() { all += piece }
        return all
    case .live(let next):
        let ready = Mutex<[UInt8]>([])
        next { piece in ready.withLock { $0 = piece } }
        return ready.withLock { $0 }
    }
}

/// The whole body of a response as text.
func text(_ response: HTTPResponse) -> String { String(decoding: bytes(response), as: UTF8.self) }

extension HTTPRequest {
    /// A request for tests; with a body it is JSON.
    init(_ method: String, _ target: String, _ headers: [(String, String)] = [], json: String? = nil) {
        var fields = HTTPFields(headers.map { .init($0.0, $0.1) })
        if json != nil, fields["Content-Type"] == nil { fields.add("Content-Type", "application/json") }
        self.init(method: method, target: target, headers: fields, body: Array((json ?? "").utf8))
    }
}
