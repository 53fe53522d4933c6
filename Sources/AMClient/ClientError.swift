import AMMessages

/// Why a request failed.
public struct ClientError: Error, Sendable, Hashable, CustomStringConvertible {
    public enum Kind: Sendable, Hashable {
        /// The server responded with this error status.
        case refused(status: Int)
        /// There was no response in time.
        case timeout
        /// The server could not be reached, the connection failed, or the request was cancelled.
        case unreachable
        /// The response does not look like an Alertmanager response.
        case notUnderstood
        /// The URL or the options cannot be used, or the system denied the client a resource at its creation.
        case setup
    }

    public let kind: Kind
    /// The server's message or the cause; may be empty.
    public let message: String
    /// The complete error message, in the format of Alertmanager's client:
    /// `[GET /alerts][400] getAlertsBadRequest "bad matcher format: node"`.
    public let description: String
    /// Whether the calling task was cancelled, so that a retry is pointless. The server may have got the request.
    public internal(set) var isCancelled: Bool = false
    /// Whether the server lacks the route of the request, as Alertmanager lacks those of AMServer's own API.
    /// False for the 404 of an unknown page or schedule.
    package internal(set) var isMissingRoute: Bool = false

    /// Creates an error, which a transport may throw. The description is by default the message.
    public init(_ kind: Kind, _ message: String, description: String? = nil) {
        self.kind = kind
        self.message = message
        self.description = description ?? message
    }
}

extension ClientError {
    static let cancelled: ClientError = ClientError(TransportFailure(.cancelled, "context canceled"))

    init(_ failure: TransportFailure) {
        switch failure.kind {
        case .timeout: self.init(.timeout, failure.text)
        case .setup: self.init(.setup, failure.text)
        case .connection, .forgotten, .cancelled: self.init(.unreachable, failure.text)
        }
        isCancelled = failure.kind == .cancelled
    }

    /// The same error with another description.
    func described(as description: String) -> ClientError {
        var error: ClientError = ClientError(kind, message, description: description)
        (error.isCancelled, error.isMissingRoute) = (isCancelled, isMissingRoute)
        return error
    }
}
