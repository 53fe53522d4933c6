import AMMessages
import AMText

/// Lets one SMTP session report its progress, and learn whether its server serves other sessions.
struct RelayProgress: Sendable {
    /// The replies for which sessions queue at a busy server.
    enum Step: Sendable {
        case greeting
        /// The reply to an email's content, even if it is a rejection.
        case confirmation

        /// - Parameter lastCode: The code of the session's previous reply, or nil if this is the first.
        init?(_ reply: MailReply, after lastCode: Int?) {
            switch (lastCode, reply.code) {
            case (nil, 220): self = .greeting
            case (354, _): self = .confirmation
            default: return nil
            }
        }
    }

    var record: @Sendable (Step) -> Void
    /// How long ago the server last greeted or confirmed a session, or nil if it has done neither since it was
    /// last without sessions.
    var silence: @Sendable () -> GoDuration?
}
