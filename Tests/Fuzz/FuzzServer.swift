import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import AMWeb

/// The HTTP interface with an engine. Each input gets a new copy of the same engine.
struct FuzzServer: Sendable {
    static let shared = FuzzServer()

    private let app: WebApp
    private let value: Alertmanager
    /// The acknowledgement link of a notification about a firing alert.
    private let link: AckLink
    private let now = Now(
        wall: Timestamp(seconds: 1_795_248_000), steady: SteadyTime(nanoseconds: 1_000_000_000))

    private init() {
        let version = VersionInfo(
            version: "0.34.0", revision: "r", branch: "b", buildUser: "u", buildDate: "d", goVersion: "g",
            os: "linux", architecture: "amd64")
        var options = WebOptions(version: version, startedAt: now.wall)
        options.hasAckLinks = true
        app = WebApp(options)
        var value = Alertmanager(
            options: EngineOptions(dispatchAt: now.steady), settings: Self.settings,
            randomSource: SeededRandom(seed: 7), now: now)
        link = Self.fill(&value, app, now)
        self.value = value
    }

    private static var settings: Settings {
        let text = """
            route: {receiver: r, group_by: [alertname], group_wait: 0s}
            receivers: [{name: r, webhook_configs: [{url: 'http://127.0.0.1/'}]}]
            inhibit_rules: [{source_matchers: ['a=b'], target_matchers: ['c=~"d.*"'], equal: [e]}]
            """
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        let loader = ConfigurationLoader<any Integration>(catalogue: .known, environment: environment)
        guard let loaded = try? loader.load(Array(text.utf8), directory: "/nowhere") else {
            preconditionFailure("the configuration in this file is valid")
        }
        var settings = loaded.settings
        settings.ackKeys = keys
        return settings
    }

    private static var keys: AckKeys {
        guard let keys = try? AckKeys(file: [UInt8](repeating: 0x6B, count: 32)) else {
            preconditionFailure("32 letters are a key")
        }
        return keys
    }

    /// Posts alerts and a silence. Returns the link of the notification that follows.
    private static func fill(_ value: inout Alertmanager, _ app: WebApp, _ now: Now) -> AckLink {
        // A is silenced, B is inhibited, and C is not muted.
        let alerts =
            #"[{"labels":{"alertname":"A","a":"b"}},{"labels":{"alertname":"B","c":"de","e":""}},"#
            + #"{"labels":{"alertname":"C"}}]"#
        let silence =
            #"{"matchers":[{"name":"a","value":"b","isRegex":false}],"comment":"c","createdBy":"d","#
            + #""startsAt":"2026-11-21T08:00:00Z","endsAt":"2027-11-21T08:00:00Z"}"#
        let effects = [("/api/v2/alerts", alerts), ("/api/v2/silences", silence)].flatMap { path, body in
            perform(app.route(request("POST", path, Array(body.utf8))).action, &value, now)
        }
        for case .deliver(let sent) in effects where sent.groupLabels["alertname"] == "C" {
            if let link = AckLink(sent, sentAt: now.wall) { return link }
        }
        preconditionFailure("without a group_wait, alerts are notified in the turn that takes them")
    }

    private static func request(_ method: String, _ target: String, _ body: [UInt8]) -> HTTPRequest {
        HTTPRequest(
            method: method, target: target, headers: HTTPFields([.init("Content-Type", "application/json")]),
            body: body)
    }

    /// Performs an action and reads the whole response. Returns the effects of the engine.
    @discardableResult
    private static func perform(_ action: WebAction, _ value: inout Alertmanager, _ now: Now) -> [Effect] {
        let shown = ConfigurationStatus(original: "", hash: 0, isCurrent: true, loadedAt: now.wall)
        let context = ResponseContext(view: value.view(), now: now, configuration: shown) {
            $0.route.route.labels
        }
        switch action {
        case .respond(let response): drain(response)
        case .read(let make): drain(make(context))
        case .decode(let next), .convert(let next), .inspect(let next):
            return perform(next(context), &value, now)
        case .input(let make, let makeResponse):
            let id = RequestID(number: 9)
            let turn = value.turn([make(id)], at: now)
            var responseCount = 0
            for case .reply(id, let reply) in turn.effects {
                drain(makeResponse(reply))
                responseCount += 1
            }
            must(responseCount == 1, "each request gets one response")
            return turn.effects
        case .scrape(let make):
            let facts = ScrapeFacts(
                process: ProcessSnapshot(), server: ServerSnapshot(), http: HTTPMetrics(),
                limit: ConcurrencyLimit(limit: 1))
            drain(make(context, facts))
        case .reload: break
        }
        return []
    }

    private static func drain(_ response: HTTPResponse) {
        must((200..<600).contains(response.status), "a response has a status")
        if case .stream(let next) = response.body {
            while let piece = next() { must(!piece.isEmpty, "a part of a response is not empty") }
        }
    }

    /// Posts a body to a path, then reads all lists.
    func post(_ path: String, _ body: [UInt8]) {
        var value = value
        Self.perform(app.route(Self.request("POST", path, body)).action, &value, now)
        for list in ["/api/v2/alerts", "/api/v2/alerts/groups", "/api/v2/silences"] {
            Self.perform(app.route(Self.request("GET", list, [])).action, &value, now)
        }
        _ = value.turn([.wake], at: now)
    }

    /// - Parameter input: A byte for the method, then the target.
    func get(_ input: [UInt8]) {
        guard let first = input.first else { return }
        let methods = ["GET", "GET", "GET", "DELETE", "HEAD", "OPTIONS", "PUT"]
        let target = "/" + String(decoding: input.dropFirst(), as: UTF8.self)
        var value = value
        let request = Self.request(methods[Int(first) % methods.count], target, [])
        Self.perform(app.route(request).action, &value, now)
    }

    /// Presses the button of a link twice. The token is signed, so that the fuzzer gets past the signature.
    /// - Parameter input: A line whose bytes, less the digit 0, are added to the times of the token; then the
    ///   form.
    func press(_ input: [UInt8]) {
        let line = input.prefix { $0 != 0x0A }
        func shift(_ bytes: ArraySlice<UInt8>) -> GoDuration {
            .seconds(bytes.reduce(0) { $0 * 256 + Int64($1) - 0x30 })
        }
        var link = link
        link.latestStart = link.latestStart + shift(line.prefix(3))
        link.sentAt = link.sentAt + shift(line.dropFirst(3).prefix(3))
        let token = Self.keys.token(for: link)
        must(Self.keys.link(from: token) == link, "a token is read back as it was written")
        let form = Array(input.dropFirst(line.count + 1))
        var value = value
        let before = value.tableSizes.silences
        for (method, count) in [("GET", 0), ("POST", 1), ("POST", 1)] {
            let request = HTTPRequest(method: method, target: AckLink.path + token, body: form)
            Self.perform(app.route(request).action, &value, now)
            must(value.tableSizes.silences <= before + count, "a link makes one silence, and only by a post")
        }
        let made = value.view().silences(SilenceQuery(), at: now.wall).filter { $0.acknowledgesUpTo != nil }
        must(made.allSatisfy { $0.endsAt <= now.wall + AckLink.lifetime }, "a link holds for a day at most")
        must(made.allSatisfy { $0.annotations[SilenceAnnotation.alerts] != nil }, "a link lists its alerts")
    }

    func pressKey(_ form: [UInt8]) {
        var value = value
        let before = value.tableSizes.silences
        let target = AckLink.callURL(base: "", token: Self.keys.token(for: link))
        let action = app.route(HTTPRequest(method: "POST", target: target, body: form)).action.mapResponse {
            response in
            must(response.status == 200, "Twilio gets an answer that it can say")
            return response
        }
        Self.perform(action, &value, now)
        must(
            value.tableSizes.silences == before || form.contains(UInt8(ascii: "1")),
            "only the key 1 acknowledges")
    }

    /// - Parameter input: One header a line.
    func headers(_ input: [UInt8]) {
        var headers = HTTPFields()
        for line in input.split(separator: 0x0A) {
            let parts = line.split(
                separator: UInt8(ascii: ":"), maxSplits: 1, omittingEmptySubsequences: false
            )
            .map { String(decoding: $0, as: UTF8.self) }
            headers.add(parts[0], parts.count > 1 ? parts[1] : "")
        }
        var value = value
        var gate = WebGate { _ in nil }
        gate.security = WebSecurity(users: ["a": "$2y$10$"])
        for (method, target) in [("GET", "/metrics"), ("GET", "/api/v2/alerts"), ("POST", "/api/v2/alerts")] {
            let request = HTTPRequest(
                method: method, target: target, headers: headers, body: Array("[]".utf8))
            Self.perform(app.route(request).action, &value, now)
            if case .allowed = gate.decide(request, needing: .user(.read), BasicAuthCache()) {
                must(false, "no request passes without a password")
            }
        }
    }
}
