/// Who may make a request, and what it does. Every endpoint declares this.
package enum Access: Sendable, Equatable {
    package enum Right: String, Sendable {
        /// Changes nothing.
        case read
        /// Posts alerts.
        case send
        /// Creates, changes or expires silences and acknowledgements. `--web.read-only` refuses it.
        case silence
        /// Loads the configuration again.
        case reload
    }

    /// A user of the web configuration file; anybody, if it has no users.
    case user(Right)
    /// Whoever has the link. The endpoint checks the signature in its path, and no user is asked for.
    case signed(Right)

    package var right: Right {
        switch self {
        case .user(let right), .signed(let right): right
        }
    }

    package var isSigned: Bool { self == .signed(right) }
}
