import AMCore
import AMMessages
import AMNotify
import AMText

/// Everything that a listener needs to receive presses of acknowledge buttons from one Slack app or Telegram
/// bot. Redacts the connection's secrets in all errors that it reports.
struct AckChannelContext: Sendable {
    typealias Outcome = Result<IncomingResponse, TransportFailure>

    let connection: AckConnection
    let acknowledger: Acknowledger
    private let name: String
    private let handle: AckChannelMonitor.Handle
    private let monitor: AckChannelMonitor
    private let http: @Sendable (OutgoingRequest) async -> Outcome
    private let log: @Sendable (LogLine) -> Void

    init(
        _ wanted: AckSources.Wanted, _ handle: AckChannelMonitor.Handle, _ acknowledger: Acknowledger,
        _ engine: RunningEngine
    ) {
        (connection, name) = (wanted.connection, wanted.name)
        (self.handle, self.acknowledger) = (handle, acknowledger)
        (monitor, log) = (engine.services.ackChannels, engine.services.log)
        http = engine.integrationContext.http
    }

    /// Sends a request that fetches button presses. The HTTP client limits connections for each `owner`.
    /// These requests have an owner of their own, so they do not compete with replies or notifications.
    func ask(_ request: OutgoingRequest) async -> Outcome { await send(request, as: "presses of \(name)") }

    /// Sends the reply to a button press.
    func reply(_ request: OutgoingRequest) async -> Outcome { await send(request, as: "answers of \(name)") }

    func reportHealthy() { monitor.succeeded(handle) }

    /// Records a failure, and returns the delay before the next attempt.
    @discardableResult
    func failed(_ failure: AckChannelFailure) -> GoDuration {
        monitor.failed(handle, connection.hidingSecrets(in: failure.text), retryAfter: failure.retryAfter)
    }

    /// Logs that the reply to a press could not be sent. The press remains valid, but the user does not see
    /// its result.
    func replyFailed(_ cause: String) {
        let cause = Truncate.runes(connection.hidingSecrets(in: cause), AckChannelHealth.maxCauseLength).text
        let fields = [LogField("integration", name), LogField("err", cause)]
        log(LogLine(.warn, "Failed to respond to a button press", fields))
    }

    private func send(_ request: OutgoingRequest, as owner: String) async -> Outcome {
        var request = request
        request.owner = owner
        return await http(request)
    }
}
