import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Synchronization

/// One integration, built from the text of a configuration, and a service whose responses the test defines.
final class Attempts: Sendable {
    /// The service's response to a request.
    typealias Service = @Sendable (OutgoingRequest) -> Result<IncomingResponse, TransportFailure>

    private struct State {
        var sent: [OutgoingRequest] = []
        var lines: [LogLine] = []
        var pauses: [Int] = []
        var failures: [TemplateFailure] = []
        var now = Timestamp(seconds: 1_800_000_000)
        var kept: [LogEntry.ReceiverPair]?
    }

    private let integration: any Integration
    private let kind: String
    private let files: [String: String]
    private let variables: [String: String]
    private let userHome: String?
    private let state = Mutex(State())
    private let service: Service

    /// - Parameters:
    ///   - kind: The name of the integration.
    ///   - entry: The entry of `KIND_configs`, as YAML on one line.
    init(
        _ kind: String, _ entry: String, files: [String: String] = [:], variables: [String: String] = [:],
        userHome: String? = nil, service: @escaping Service = { _ in .success(IncomingResponse(status: 200)) }
    ) throws {
        let loader = ConfigurationLoader(
            catalogue: .known,
            environment: DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil }))
        let text = "{route: {receiver: a}, receivers: [{name: a, \(kind)_configs: [\(entry)]}]}"
        let configuration = try loader.load(Array(text.utf8), directory: "/")
        let access = FileAccess(
            read: { (path) throws(FileAccess.Failure) in
                throw FileAccess.Failure("open \(path): no such file or directory")
            }, glob: { (_) throws(FileAccess.Failure) in [] })
        let made = try configuration.receivers[0].build(IntegrationResources(files: access))
        integration = made[0].integration
        self.kind = kind
        self.files = files
        self.variables = variables
        self.userHome = userHome
        self.service = service
    }

    /// The requests so far.
    var sent: [OutgoingRequest] { state.withLock { $0.sent } }
    /// What was logged so far.
    var lines: [LogLine] { state.withLock { $0.lines } }
    /// The pauses so far, in milliseconds.
    var pauses: [Int] { state.withLock { $0.pauses } }
    /// The fields whose templates failed while the message was sent.
    var failures: [TemplateFailure] { state.withLock { $0.failures } }
    /// The values that the last success returned for the next notification.
    var kept: [LogEntry.ReceiverPair]? { state.withLock { $0.kept } }

    /// Lets time pass.
    func wait(_ duration: GoDuration) { state.withLock { $0.now = $0.now + duration } }

    /// Delivers a notification once.
    /// - Returns: The `summary` of the attempt.
    /// - Parameter group: The labels of the group.
    func attempt(
        _ alerts: [NotifiedAlert] = [firing], kept: [LogEntry.ReceiverPair] = [],
        group: LabelSet = ["alertname": "Disk"], reason: NotifyReason = .firstNotification,
        ackURL: String = ""
    ) async -> String {
        var notification = Notification(
            id: DeliveryID(number: 1), generation: 0, receiver: "a", receiverLabels: [:],
            integration: IntegrationRef(kind: kind, index: 0, sendResolved: true),
            groupKey: "{}:{alertname=\"Disk\"}", groupLabels: group, routeLabels: [:],
            alerts: alerts, reason: reason, flushedAt: state.withLock { $0.now },
            deadline: SteadyTime(nanoseconds: 10_000_000_000), attempt: 1, repeatInterval: .hours(4),
            receiverValues: kept)
        notification.ackURL = ackURL
        let ending = await DeliveryAttempt.make(notification, by: integration, over: context)
        if case .delivered(let keep) = ending.result { state.withLock { $0.kept = keep } }
        return ending.summary
    }

    private var context: IntegrationContext {
        var context = IntegrationContext(
            http: { [self] request in
                state.withLock { $0.sent.append(request) }
                return service(request)
            },
            readFile: { [self] path in
                if path == "/forbidden" { return .failure(TextFailure("open \(path): permission denied")) }
                return files[path].map { .success(Array($0.utf8)) }
                    ?? .failure(TextFailure("open \(path): no such file or directory", isMissing: true))
            },
            externalURL: "http://am", userAgent: "Alertmanager/1", millisecondsLeft: { _ in 9_000 },
            log: { [self] line in state.withLock { $0.lines.append(line) } },
            machine: IntegrationContext.Machine(
                now: { [self] in state.withLock { $0.now } }, variable: { [self] in variables[$0] },
                randomSource: { 1500 },
                pause: { [self] milliseconds in state.withLock { $0.pauses.append(milliseconds) } }))
        context.machine.userHome = { [self] in userHome }
        context.reportTemplateFailure = { [self] _, failure in state.withLock { $0.failures.append(failure) }
        }
        return context
    }

    static let firing = alert(isResolved: false)
    static let resolved = alert(isResolved: true)

    static func alert(
        _ labels: LabelSet = ["alertname": "Disk", "severity": "page"],
        annotations: LabelSet = ["summary": "full"], isResolved: Bool = false
    ) -> NotifiedAlert {
        NotifiedAlert(
            fingerprint: Fingerprint(of: labels), labels: labels, annotations: annotations,
            generatorURL: "http://prom",
            times: AlertTimes(
                startsAt: Timestamp(seconds: 1_799_999_000), endsAt: Timestamp(seconds: 1_799_999_900),
                updatedAt: Timestamp(seconds: 1_799_999_900)),
            isResolved: isResolved)
    }
}

extension Attempts {
    /// A response with a body of text, or of JSON if it begins like JSON.
    static func response(_ status: Int, _ body: String = "") -> Result<IncomingResponse, TransportFailure> {
        var headers = HTTPFields()
        if body.hasPrefix("{") { headers.add("Content-Type", "application/json; charset=utf-8") }
        return .success(IncomingResponse(status: status, headers: headers, body: Array(body.utf8)))
    }

    /// No response: the connection is refused.
    static func refuses(_ request: OutgoingRequest) -> Result<IncomingResponse, TransportFailure> {
        let cause = "dial tcp 127.0.0.1:1: connect: connection refused"
        let operation = request.method.prefix(1) + request.method.dropFirst().lowercased()
        return .failure(
            TransportFailure(.connection, operation: String(operation), url: request.url, cause: cause))
    }
}

extension DeliveryAttempt.Ending {
    /// `delivered`, `partial` with its text, or `retry` or `failed` with the reason and the error.
    var summary: String {
        switch result {
        case .delivered: unreached.map { "partial: \($0)" } ?? "delivered"
        case .failed(let text, let retry, let reason): "\(retry ? "retry" : "failed"), \(reason): \(text)"
        }
    }
}

extension OutgoingRequest {
    /// The body as text.
    var text: String { String(decoding: body, as: UTF8.self) }
}
