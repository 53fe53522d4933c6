/// What became of a call or a text message after its service had accepted it.
package enum FinalResult: Sendable, Equatable {
    /// It has arrived, or the call was taken.
    case arrived
    /// The service or the network has failed, with the reason.
    case failed(String)
    /// The telephone rang or was busy, and nobody took the call. With the service's word for that.
    case unanswered(String)

    /// The word for a call that was taken, perhaps by a mailbox, and ended without a key.
    package static let noKey = "no digit was pressed"

    /// Whether a recorded error is that of `unanswered`. `model/records.js` of the web interface has the same words.
    package static func isUnanswered(_ error: String) -> Bool {
        ["no-answer", "busy", noKey].contains(error)
    }
}
