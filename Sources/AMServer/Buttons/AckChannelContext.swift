import AMBytes
import AMCore
import AMNotify
import AMText

/// What the listener of one app or bot may use. It hides the connection's secrets in all that is reported.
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

    /// Asks for presses. Such requests, answers and notifications each have their own owner, so that none waits
    /// for another.
    func ask(_ request: OutgoingRequest) async -> Outcome { await send(request, as: "presses of \(name)") }

    /// Sends the answer to a press.
    func answer(_ request: OutgoingRequest) async -> Outcome { await send(request, as: "answers of \(name)") }

    func works() { monitor.succeeded(handle) }

    /// Returns: the pause before the next attempt.
    @discardableResult
    func failed(_ failure: AckChannelFailure) -> GoDuration {
        monitor.failed(handle, connection.hidingSecrets(in: failure.text), retryAfter: failure.retryAfter)
    }

    /// The press stands, although the person does not learn of its result.
    func answerFailed(_ cause: String) {
        let cause = Truncate.runes(connection.hidingSecrets(in: cause), AckChannelHealth.longestCause).text
        let fields = [LogField("integration", name), LogField("err", cause)]
        log(LogLine(.warn, "The press of a button could not be answered", fields))
    }

    private func send(_ request: OutgoingRequest, as owner: String) async -> Outcome {
        var request = request
        request.owner = owner
        return await http(request)
    }
}
