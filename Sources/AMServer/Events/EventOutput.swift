import AMConfig
import AMHTTPClient
import AMNet
import AMNotify
import AMText

/// A destination of the event recorder. Only the thread of its `OutputWorker` calls it, so it may block.
protocol EventOutput: AnyObject {
    /// Whether the output can accept another event. Until it can, events wait in the `EventQueue`, which
    /// decides what to drop.
    var hasRoom: Bool { get }
    /// Writes or queues an event, and returns its size in bytes.
    func send(_ event: RecordedEvent) throws(TextFailure) -> Int
    /// Performs the work that is due.
    /// - Returns: When to call this again, or nil if that is only needed after new events.
    func poll(at now: SteadyTime) -> SteadyTime?
    /// Sends the buffered events, and returns whether none remains in flight.
    func finish() -> Bool
    /// Stops the output, and returns the number of events that it accepted but did not deliver.
    func abandon() -> Int
}

/// What all outputs share.
struct OutputContext: Sendable {
    let schema: EventSchema
    let client: HTTPClient
    /// The environment variables that name the trusted CAs.
    let environment: [String: String]
}

/// One output of the section `event_recorder`.
enum OutputSettings: Equatable, Sendable {
    case file(EventRecorderSettings.FileOutput)
    case webhook(EventRecorderSettings.WebhookOutput)
    case kafka(EventRecorderSettings.KafkaOutput)
    case standardOutput(EventRecorderSettings.StandardOutput)

    static func all(in section: EventRecorderSettings) -> [OutputSettings] {
        var all = section.files.map(OutputSettings.file)
        all += section.webhooks.map(OutputSettings.webhook)
        all += section.kafkas.map(OutputSettings.kafka)
        return all + section.standardOutputs.map(OutputSettings.standardOutput)
    }

    private var identity: (kind: String, name: String, destination: String) {
        switch self {
        case .file(let file): ("file", file.name, file.path)
        case .webhook(let webhook): ("webhook", webhook.name, webhook.destination)
        case .kafka(let kafka): ("kafka", kafka.name, kafka.destination)
        case .standardOutput(let output): ("stdout", output.name, "")
        }
    }

    /// The schema of this output's events. The Alertmanager release that introduced version two also requires
    /// a name for each output. So an output without a name was configured for an older release, and gets
    /// version one.
    var schemaVersion: EventSchema.Version { identity.name.isEmpty ? .one : .two }

    /// The name for the log and for the metrics' label `output`. It gets a number if it is among `taken`, as
    /// for two webhooks on one host.
    func name(besides taken: Set<String>) -> String {
        let (kind, name, destination) = identity
        let plain = [kind, name.isEmpty ? destination : name].filter { !$0.isEmpty }.joined(separator: ":")
        var (candidate, number) = (plain, 1)
        while taken.contains(candidate) {
            number += 1
            candidate = "\(plain)#\(number)"
        }
        return candidate
    }

    /// - Parameter wake: Called by the output, on any thread, when it has capacity again or becomes idle.
    func open(_ context: OutputContext, _ report: OutputReport, wake: @escaping @Sendable () -> Void)
        throws(TextFailure) -> any EventOutput
    {
        switch self {
        case .file(let file): return try FileEventOutput(path: file.path)
        case .webhook(let webhook): return try WebhookEventOutput(webhook, context.client, report, wake: wake)
        case .kafka(let kafka): return try KafkaEventOutput(kafka, context, report)
        case .standardOutput: return try FileEventOutput(path: nil)
        }
    }
}
