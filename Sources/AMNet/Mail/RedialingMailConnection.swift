import AMMessages
import AMText
import Synchronization

/// A connection that is dialed again if a busy server has forgotten it before the greeting. Nothing was sent
/// yet, so the attempt need not fail.
///
/// A server whose accept queue overflows may forget a connection that looks established here. The client only
/// waits, so it finds out when the server answers a keepalive with a reset.
final class RedialingMailConnection: MailConnection {
    /// The idle time before a keepalive, and between two of them, in seconds.
    /// Source: Go net `KeepAliveConfig`, whose default this is.
    static let keepaliveSeconds: Int = 15
    /// What `reply` of the wrapped connection throws if `wasForgotten` is true.
    static let forgotten: TransportFailure = TransportFailure(
        .forgotten, "connection reset by a busy server before its greeting")

    private let current: Mutex<any MailConnection>
    private let redial: @Sendable () async throws(TransportFailure) -> any MailConnection

    init(
        _ first: any MailConnection,
        redial: @escaping @Sendable () async throws(TransportFailure) -> any MailConnection
    ) {
        current = Mutex(first)
        self.redial = redial
    }

    /// Whether a reset before the greeting comes from a busy server. An early reset is a rejection, and one
    /// from a server that serves nobody is an outage.
    /// - Parameter silence: See `RelayProgress.silence`.
    static func wasForgotten(after waited: GoDuration, silence: GoDuration?) -> Bool {
        waited >= .seconds(Int64(keepaliveSeconds) - 1) && silence.map { $0 < .minutes(1) } ?? false
    }

    private var connection: any MailConnection { current.withLock { $0 } }

    var isEncrypted: Bool { connection.isEncrypted }

    func reply() async throws(TransportFailure) -> MailReply {
        while true {
            do throws(TransportFailure) {
                return try await connection.reply()
            } catch {
                guard error.kind == .forgotten else { throw error }
            }
            let next: any MailConnection = try await redial()
            current.withLock { $0 = next }
        }
    }

    func send(_ bytes: [UInt8]) async throws(TransportFailure) { try await connection.send(bytes) }
    func startTLS() async throws(TransportFailure) { try await connection.startTLS() }
    func setTimeout(milliseconds: Int) { connection.setTimeout(milliseconds: milliseconds) }
    func close() { connection.close() }
}
