import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Synchronization

/// One attempt of an integration, which is built from an entry of a configuration.
struct OneAttempt {
    /// How the service responds to a request.
    typealias Service = @Sendable (OutgoingRequest) -> Result<IncomingResponse, TransportFailure>

    /// How the attempt ended: `delivered`, or `retry` or `failed` with the reason and the error text.
    private(set) var outcome = ""
    /// The requests, in order.
    private(set) var sent: [OutgoingRequest] = []
    /// The log lines: message and fields.
    private(set) var logged: [String] = []

    /// - Parameters:
    ///   - settings: The entry of `KIND_configs`, as YAML on one line.
    ///   - files: The files that exist, at the load and during the attempt.
    init(
        _ kind: String, _ settings: String, files: [String: String] = [:], isResolved: Bool = false,
        change: (inout Notification) -> Void = { _ in }, service: @escaping Service
    ) async throws {
        let text = "route: {receiver: r}\nreceivers: [{name: r, \(kind)_configs: [\(settings)]}]\n"
        let loader = ConfigurationLoader(
            catalogue: .known,
            environment: DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil }))
        let access = FileAccess(
            read: { (path) throws(FileAccess.Failure) in
                guard let text = files[path] else {
                    throw FileAccess.Failure("open \(path): no such file or directory")
                }
                return Array(text.utf8)
            }, glob: { (_) throws(FileAccess.Failure) in [] })
        let configuration = try loader.load(Array(text.utf8), directory: "/")
        let ready = try configuration.receivers[0].build(IntegrationResources(files: access))
        let requests = Mutex<[OutgoingRequest]>([])
        let lines = Mutex<[LogLine]>([])
        var context = IntegrationContext(
            http: { request in
                requests.withLock { $0.append(request) }
                return service(request)
            },
            readFile: { path in
                files[path].map { .success(Array($0.utf8)) }
                    ?? .failure(TextFailure("open \(path): no such file or directory"))
            },
            externalURL: "http://am", userAgent: "AM/1", millisecondsLeft: { _ in 9_000 },
            log: { line in lines.withLock { $0.append(line) } })
        var notification = Self.notification(ready[0].reference, isResolved: isResolved)
        change(&notification)
        context.machine.now = { [now = notification.flushedAt] in now }
        outcome = await DeliveryAttempt.make(notification, by: ready[0].integration, over: context).summary
        sent = requests.withLock { $0 }
        logged = lines.withLock { $0 }.map { line in
            ([line.message] + line.fields.map { "\($0.key)=\($0.value)" }).joined(separator: " ")
        }
    }

    /// A notification about one alert.
    static func notification(_ integration: IntegrationRef, isResolved: Bool) -> Notification {
        let labels = LabelSet([Label("alertname", "A")])
        let start = Timestamp(seconds: 1_800_000_000)
        let alert = NotifiedAlert(
            fingerprint: Fingerprint(of: labels), labels: labels, annotations: LabelSet(), generatorURL: "",
            times: AlertTimes(startsAt: start, endsAt: start + .seconds(60), updatedAt: start),
            isResolved: isResolved)
        return Notification(
            id: DeliveryID(number: 1), generation: 0, receiver: "r", receiverLabels: [:],
            integration: integration, groupKey: "{}:{alertname=\"A\"}", groupLabels: labels,
            routeLabels: [:], alerts: [alert], reason: .firstNotification, flushedAt: start,
            deadline: SteadyTime(nanoseconds: 10_000_000_000), attempt: 1, repeatInterval: .hours(4),
            receiverValues: [])
    }

    /// A service that gives the same response to every request.
    static func responding(_ status: Int, _ body: String = "") -> Service {
        { _ in .success(IncomingResponse(status: status, body: Array(body.utf8))) }
    }
}
