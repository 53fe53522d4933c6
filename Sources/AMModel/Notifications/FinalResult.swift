/// What became of a call or a text message after its service had accepted it.
package enum FinalResult: Sendable, Equatable {
    /// It has arrived, or the call was taken.
    case arrived
    /// The service or the network has failed, with the reason.
    case failed(String)
    /// The telephone rang or was busy, and nobody took the call. With the service's word for that.
    case unanswered(String)
}
