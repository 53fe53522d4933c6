internal import AMMessages
internal import Synchronization

/// An SMTP server that accepts everything, offers encryption but no authentication, and forwards nothing.
final class DryRunMailServer: MailConnection {
    /// The state of the session, and what the client sent.
    struct Session: Sendable {
        /// The commands that name the sender and the recipients.
        var envelope: [String] = []
        /// The message without the protocol's dot-stuffing.
        var message: [UInt8] = []
        var isEncrypted: Bool
        fileprivate var isInMessage = false
        fileprivate var replies = [MailReply(code: 220, lines: ["ready"])]
    }

    /// The server for which the email is meant.
    let server: MailServer
    private let state: Mutex<Session>

    init(_ server: MailServer) {
        self.server = server
        state = Mutex(Session(isEncrypted: server.isImplicitTLS))
    }

    var session: Session { state.withLock { $0 } }

    var isEncrypted: Bool { state.withLock { $0.isEncrypted } }

    func reply() async throws(TransportFailure) -> MailReply {
        let next = state.withLock { $0.replies.isEmpty ? nil : $0.replies.removeFirst() }
        guard let next else { throw TransportFailure(.connection, "EOF") }
        return next
    }

    func send(_ bytes: [UInt8]) async throws(TransportFailure) {
        state.withLock { talk in
            if talk.isInMessage {
                talk.message = Self.unstuffed(bytes)
                talk.isInMessage = false
                talk.replies.append(MailReply(code: 250, lines: ["taken"]))
            } else {
                talk.handle(String(decoding: bytes.dropLast(2), as: UTF8.self))
            }
        }
    }

    /// Undoes the dot-stuffing.
    private static func unstuffed(_ bytes: [UInt8]) -> [UInt8] {
        var message: [UInt8] = []
        message.reserveCapacity(bytes.count)
        var isAtStart = true
        for byte in bytes.dropLast(3) {
            if !isAtStart || byte != UInt8(ascii: ".") { message.append(byte) }
            isAtStart = byte == 0x0A
        }
        return message
    }

    func startTLS() async throws(TransportFailure) { state.withLock { $0.isEncrypted = true } }

    func setTimeout(milliseconds: Int) {}
    func close() {}
}

extension DryRunMailServer.Session {
    fileprivate mutating func handle(_ line: String) {
        let verb = line.prefix { $0 != " " }
        switch verb {
        case "EHLO":
            let offers = isEncrypted ? ["8BITMIME"] : ["8BITMIME", "STARTTLS"]
            replies.append(MailReply(code: 250, lines: ["hello"] + offers))
        case "STARTTLS": replies.append(MailReply(code: 220, lines: ["go ahead"]))
        case "DATA":
            isInMessage = true
            replies.append(MailReply(code: 354, lines: ["end with a dot"]))
        case "QUIT": replies.append(MailReply(code: 221, lines: ["bye"]))
        default:
            envelope.append(line)
            replies.append(MailReply(code: 250, lines: ["ok"]))
        }
    }
}
