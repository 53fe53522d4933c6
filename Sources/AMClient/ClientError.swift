/// Why a request failed.
public struct ClientError: Error, Sendable, Hashable, CustomStringConvertible {
    public enum Kind: Sendable, Hashable {
        /// The server responded with this error status.
        case refused(status: Int)
        /// There was no response in time.
        case timeout
        /// The server could not be reached, or the connection failed.
        case unreachable
        /// The response does not look like an Alertmanager response.
        case notUnderstood
        /// The URL or the options cannot be used.
        case setup
    }

    public let kind: Kind
    /// The server's message or the cause; may be empty.
    public let message: String
    /// The complete error message, in the format of Alertmanager's client:
    /// `[GET /alerts][400] getAlertsBadRequest "bad matcher format: node"`.
    public let description: String

    init(_ kind: Kind, _ message: String, description: String? = nil) {
        self.kind = kind
        self.message = message
        self.description = description ?? message
    }
}
