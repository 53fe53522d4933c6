package import AMCore

/// Who may make a request, and which right it needs. Every endpoint declares this, and `WebGate` enforces it.
package enum Access: Sendable, Equatable {
    package typealias Right = AccessRules.Right

    /// A caller with this right. Without an access file: a user of the web configuration file, or anybody if
    /// it has no users.
    case user(Right)
    /// Anyone who has the link. The endpoint checks the signature in the path, and needs no login.
    case signed(Right)
    /// Anyone, for health checks and CORS preflight requests, whose senders have no credentials. But if there
    /// are users in the web configuration file and no access file, a login is required, as in Alertmanager.
    case open

    package var right: Right {
        switch self {
        case .user(let right), .signed(let right): right
        case .open: .read
        }
    }

    package var isSigned: Bool { self == .signed(right) }
}
