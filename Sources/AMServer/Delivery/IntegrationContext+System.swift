import AMBytes
import AMConfig
import AMCore
import AMHTTPClient
import AMMessages
import AMNet
import AMNotify
import AMSystem
import AMText

extension IntegrationContext {
    /// Creates a context that uses the real network, files and clock. If `clients` is nil, no HTTP request or
    /// email can be sent.
    init(
        _ clients: NetworkClients?, _ fallbacks: TemplateFallbacks, _ rejectedRecipients: RejectedRecipients,
        externalURL: String, ackBaseURL: String? = nil, zone: Zone,
        log: @escaping @Sendable (LogLine) -> Void
    ) {
        let (client, files) = (clients?.http, clients?.http.files ?? SecretFiles())
        self.init(
            http: { request in
                guard let client else {
                    return .failure(TransportFailure(.setup, "nothing can be sent from here"))
                }
                return await client.outcome(of: request)
            },
            readFile: { path in
                await files.read(path).mapError {
                    TextFailure($0.text, isTimeout: $0.isLate, isMissing: $0.isMissing)
                }
            },
            externalURL: externalURL, userAgent: "Alertmanager/\(ProgramVersion.compatible)",
            millisecondsLeft: { notification in
                // Add 250 ms to the deadline, so that the engine cancels the attempt before the client times
                // out.
                let left = notification.deadline - SystemClock.now().steady
                return max(1, Int(left.nanoseconds / 1_000_000)) + 250
            },
            log: log,
            machine: IntegrationContext.Machine(
                now: { SystemClock.now().wall },
                variable: { ProcessEnvironment.variable($0) },
                randomSource: {
                    var generator = SystemRandomNumberGenerator()
                    return generator.next()
                },
                pause: { await Tasks.sleep(for: .milliseconds(Int64($0))) }))
        machine.userHome = { await UserDatabase.home() }
        self.ackBaseURL = ackBaseURL ?? externalURL
        localZone = zone
        reportTemplateFailure = { fallbacks.note($0, $1) }
        reportRejectedRecipient = { rejectedRecipients.note($0, $1, $2) }
        if let clients { mail = clients.mailConnector(zone) }
    }
}
