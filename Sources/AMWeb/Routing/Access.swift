package import AMCore

/// Who may make a request, and what it does. Every endpoint declares this, and `WebGate` enforces it.
package enum Access: Sendable, Equatable {
    package typealias Right = AccessRules.Right

    /// A caller with this right. Without an access file: a user of the web configuration file, or anybody if
    /// it has no users.
    case user(Right)
    /// Anyone who has the link. The endpoint checks the signature in the path, and needs no login.
    case signed(Right)
    /// Probes and preflight requests, whose senders have no credentials. Without an access file they need a
    /// user, as with Alertmanager.
    case open

    package var right: Right {
        switch self {
        case .user(let right), .signed(let right): right
        case .open: .read
        }
    }

    package var isSigned: Bool { self == .signed(right) }
}
