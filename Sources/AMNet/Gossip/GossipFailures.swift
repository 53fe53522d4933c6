import AMBytes
import AMGossip
import AMMessages
import AMSystem
import NIOCore
import NIOPosix

/// Error messages of connections between nodes, as Go writes them.
enum GossipFailures {
    /// Why no connection was established. Source: Go net.OpError.
    static func connecting(_ error: any Error, to endpoint: Endpoint) -> String {
        let cause = (error as? NIOConnectionError)?.connectionErrors.last?.error ?? error
        let call = cause is IOError ? "connect: " : ""
        return "dial tcp \(endpoint): \(call)\(text(cause))"
    }

    /// Why an established connection failed.
    static func text(_ error: any Error) -> String {
        if let error = error as? IOError { return SystemError.text(error.errnoCode) }
        return MailFailures.cause(error).text
    }
}
