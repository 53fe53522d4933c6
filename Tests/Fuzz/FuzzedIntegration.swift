import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Synchronization

/// An integration whose responses, files and environment come from a fuzz target. It opens no socket.
struct FuzzedIntegration: Sendable {
    private let reference: IntegrationRef
    private let integration: any Integration

    /// Builds the first integration of the first receiver.
    /// - Parameter read: Returns the content of a file that the configuration names.
    init(configuration: String, read: @escaping @Sendable (String) -> [UInt8] = { _ in [] }) {
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        let loader = ConfigurationLoader<any Integration>(catalogue: .known, environment: environment)
        let files = FileAccess(
            read: { (path) throws(FileAccess.Failure) in read(path) },
            glob: { (_) throws(FileAccess.Failure) in [] })
        guard let receiver = try? loader.load(Array(configuration.utf8), directory: "/").receivers[0],
            let ready = try? receiver.build(IntegrationResources(files: files)).first
        else { preconditionFailure("this configuration is invalid: \(configuration)") }
        reference = ready.reference
        integration = ready.integration
    }

    /// Makes one attempt to deliver a test alert.
    func attempt(
        isResolved: Bool = false, environment: [String: String] = [:],
        respond: @escaping @Sendable (OutgoingRequest) -> IncomingResponse,
        read: @escaping @Sendable (String) -> [UInt8]
    ) -> DeliveryAttempt.Ending {
        let now = Timestamp(seconds: 1_795_248_000)
        let context = IntegrationContext(
            http: { .success(respond($0)) }, readFile: { .success(read($0)) },
            externalURL: "http://am", userAgent: "AM/1", millisecondsLeft: { _ in 9_000 },
            machine: IntegrationContext.Machine(
                now: { now }, variable: { environment[$0] }, randomSource: { 1500 }, pause: { _ in }))
        let alert = TestAlert(labels: [], annotations: [], isResolved: isResolved, source: "", at: now)
        let notification = alert.notification(
            to: Receiver(name: "r", integrations: [reference]), reference, number: 1,
            until: SteadyTime(nanoseconds: 10_000_000_000))
        let ending = Mutex<DeliveryAttempt.Ending?>(nil)
        // The attempt never suspends, so it is complete when this returns.
        Task.immediate {
            let made = await DeliveryAttempt.make(notification, by: integration, over: context)
            ending.withLock { $0 = made }
        }
        guard let made = ending.withLock({ $0 }) else { preconditionFailure("an attempt ends") }
        return made
    }
}
