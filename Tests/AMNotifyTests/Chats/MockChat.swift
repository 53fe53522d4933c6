import AMBytes
import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Synchronization

/// An entry of a chat or a webhook, and a service that rejects what the real one rejects.
final class MockChat: Sendable {
    /// What each kind needs. A file contains its own name without the slash.
    static let entries = [
        "dingtalk": "webhook_url: 'http://far/send?access_token=token-1', secret: SECexample",
        "feishu": "webhook_url: 'http://far/hook/token-1', secret: example",
        "wecom": "webhook_url: 'http://far/send?key=token-1'",
        "googlechat": "webhook_url: 'http://far/messages?key=k&token=token-1'",
        "matrix": "homeserver_url: 'http://far', room_id: '!r:far', access_token: token-1",
        "ntfy": "server_url: 'http://far', topic: token-1", "webhook": "url: 'http://far/hook'",
    ]
    /// AMServer's own kinds with a title. The tests of chats fail for one that this mock does not know.
    static let chats = IntegrationCatalogue.known.kinds.filter { $0.keys().contains("title") }.map(\.name)
        .filter { !IntegrationCatalogue.known.compatibleNames.contains($0) }

    private struct State {
        var now = Timestamp(seconds: 1_767_225_600)
        var sent: [OutgoingRequest] = []
        var logged: [String] = []
        var posts: [Timestamp] = []
        var blockedUntil = Timestamp.zero
    }

    private let kind: String
    private let configuration: Configuration<any Integration>
    private let integration: any Integration
    private let response: IncomingResponse?
    private let state = Mutex(State())

    /// - Parameters:
    ///   - keys: More keys of the entry.
    ///   - entry: Replaces the usual keys.
    ///   - response: Replaces the service's own.
    init(_ kind: String, _ keys: String = "", entry: String? = nil, response: (Int, String)? = nil) throws {
        self.kind = kind
        self.response = response.map { IncomingResponse(status: $0, body: Array($1.utf8)) }
        configuration = try SecretEchoTests.load(kind, "\(entry ?? Self.entries[kind] ?? ""), \(keys)")
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        integration = try configuration.receivers[0].build(IntegrationResources(files: files))[0].integration
    }

    var sent: [OutgoingRequest] { state.withLock { $0.sent } }
    var logged: [String] { state.withLock { $0.logged } }
    var body: String { sent.last?.text ?? "" }
    /// The text of the last request.
    var text: String { sent.last.flatMap { Self.text(StrictService.json($0)) } ?? "" }

    func wait(_ duration: GoDuration) { state.withLock { $0.now = $0.now + duration } }

    /// Returns `delivered`, `partial`, `failed REASON: TEXT` or `retry REASON WAIT: TEXT`.
    @discardableResult
    func attempt(_ change: (inout Notification) -> Void = { _ in }) async -> String {
        let reference = IntegrationRef(kind: kind, index: 0, sendResolved: true)
        var notification = OneAttempt.notification(reference, isResolved: false)
        change(&notification)
        var context = IntegrationContext(
            http: { [self] request in .success(state.withLock { respond(request, &$0) }) },
            readFile: { .success(Array($0.dropFirst().utf8)) }, externalURL: "http://am", userAgent: "AM/1",
            millisecondsLeft: { _ in 9_000 },
            log: { [self] line in state.withLock { $0.logged.append("\(line.message) \(line.fields)") } })
        context.machine.now = { [self] in state.withLock { $0.now } }
        let ending = await DeliveryAttempt.make(
            notification, by: integration, over: context,
            hiding: LazyValue { [all = configuration.maskedValues] in SecretRedactor(tracesOf: all.value) })
        guard case .failed(let text, let retry, let reason) = ending.result else {
            return ending.unreached == nil ? "delivered" : "partial"
        }
        return retry ? "retry \(reason) \(ending.retryAfter): \(text)" : "failed \(reason): \(text)"
    }

    private static func text(_ json: JSONValue) -> String? {
        let markdown = json["markdown"]
        let candidates: [JSONValue?] = [
            markdown?["text"], markdown?["content"], json["card"]?["body"]?["elements"]?[0]?["content"],
            json["text"]?["content"], json["text"], json["body"], json["message"],
        ]
        return candidates.compactMap { $0?.string }.first
    }

    private func respond(_ request: OutgoingRequest, _ state: inout State) -> IncomingResponse {
        state.sent.append(request)
        if let response { return response }
        let recent = state.posts.count { state.now - $0 < .seconds(60) }
        if kind == "dingtalk", recent >= 20 { state.blockedUntil = state.now + .minutes(10) }
        let rejection = rejections(request, state, recent: recent).first { $0.0 }
        if rejection == nil { state.posts.append(state.now) }
        let (status, code) = (rejection?.1 ?? 200, rejection?.2 ?? "0")
        let body =
            switch kind {
            case "feishu": #"{"code":\#(code),"msg":"\#(code == "11246" ? "ErrCode: 100290;" : "words")"}"#
            case "googlechat" where rejection != nil: #"{"error":{"status":"\#(code)","message":"words"}}"#
            case "matrix":
                rejection == nil ? #"{"event_id":"$1"}"# : #"{"errcode":"\#(code)","error":"words"}"#
            case "ntfy": rejection == nil ? #"{"id":"1"}"# : #"{"code":\#(code),"error":"words"}"#
            default: #"{"errcode":\#(code),"errmsg":"words"}"#
            }
        return IncomingResponse(status: status, body: Array(body.utf8))
    }

    /// For each rejection: whether it applies, the status and the code.
    private func rejections(_ request: OutgoingRequest, _ state: State, recent: Int) -> [(Bool, Int, String)]
    {
        let json = StrictService.json(request)
        let query = Dictionary((try? GoURL(parsing: request.url))?.query ?? []) { $1 }
        let text = Self.text(json) ?? ""
        let (size, length, isBlank) = (request.body.count, text.utf8.count, StrictService.isBlank(text))
        let isStranger = !request.url.contains("token-1")
        func isSigned(_ sign: String?, key: String, text: String, at seconds: Int64?) -> Bool {
            let digest = Digest.hmacSHA256(key: Array(key.utf8), message: Array(text.utf8))
            return sign == Base64.standard.encode(digest) && abs((seconds ?? 0) - state.now.seconds) < 3_600
        }
        switch kind {
        case "dingtalk":
            let time = query["timestamp"] ?? ""
            let isValid = isSigned(
                query["sign"], key: "SECexample", text: time + "\nSECexample", at: Int64(time.dropLast(3)))
            let hasTitle = !StrictService.isBlank(json["markdown"]?["title"]?.string)
            return [
                (isStranger, 200, "300005"), (!isValid, 200, "310000"), (size > 20_000, 200, "460101"),
                (isBlank || !hasTitle, 200, "40035"), (state.now < state.blockedUntil, 200, "410100"),
            ]
        case "feishu":
            let time = json["timestamp"]?.string ?? ""
            let isValid = isSigned(json["sign"]?.string, key: time + "\nexample", text: "", at: Int64(time))
            return [
                (isStranger, 200, "19001"), (!isValid, 200, "19021"), (size > 20_000, 400, "9499"),
                (text.contains("![") || text.contains("<at id=gone>"), 200, "11246"),
                (recent >= 100, 200, "11232"),
            ]
        case "wecom":
            return [
                (isStranger, 200, "93000"), (length > (json["text"] == nil ? 4_096 : 2_048), 200, "40058"),
                (isBlank, 200, "44004"), (recent >= 20, 200, "45009"),
            ]
        case "googlechat":
            return [
                (isStranger, 403, "PERMISSION_DENIED"), (size > 32_000 || isBlank, 400, "INVALID_ARGUMENT"),
                (recent >= 60, 429, "RESOURCE_EXHAUSTED"),
            ]
        case "matrix":
            let isKnown = request.options.authorization == .credentials(type: "Bearer", .inline("token-1"))
            let path = "http://far/_matrix/client/v3/rooms/%21r%3Afar/send/m.room.message/"
            return [
                (request.method != "PUT" || !request.url.hasPrefix(path), 404, "M_UNRECOGNIZED"),
                (!isKnown, 401, "M_UNKNOWN_TOKEN"), (size > 64_000, 413, "M_TOO_LARGE"),
                (recent >= 10, 429, "M_LIMIT_EXCEEDED"),
            ]
        case "ntfy":
            return [
                (json["topic"]?.string != "token-1", 403, "40301"), (size >= 8_192, 413, "41303"),
                (length >= 4_096, 400, "40014"),
                (!(1...5).contains(json["priority"]?.integer ?? 0), 400, "40007"),
                (recent >= 60, 429, "42901"),
            ]
        default: return []
        }
    }
}
