import AMBytes
import AMMessages
import AMSystem
import Glibc
import NIOCore
import NIOPosix
import NIOSSL

/// Error messages of connections with mail servers and other streams, as Go writes them.
enum MailFailures {
    static let displaced = TransportFailure(
        .connection, "no response yet, and a newer email needs the connection")

    /// Why no connection was established. Source: Go net.OpError, net.DNSError.
    /// - Parameter preferred: The address whose error is reported if several have failed.
    static func connecting(_ error: any Error, host: String, port: String, preferred: IPAddress?)
        -> TransportFailure
    {
        let hostPort: String = address(host: host, port: port)
        switch error {
        case let error as NIOConnectionError:
            let first = error.connectionErrors.first { IPAddress($0.target.ipAddress ?? "") == preferred }
            if let attempt = first ?? error.connectionErrors.last {
                let address = shown(attempt.target) ?? hostPort
                let inner = cause(attempt.error)
                return TransportFailure(inner.kind, "dial tcp \(address): \(inner.text)")
            }
            return TransportFailure(.connection, "dial tcp: lookup \(host): no such host")
        case ChannelError.connectTimeout:
            return TransportFailure(.timeout, "dial tcp \(hostPort): i/o timeout")
        default:
            let inner = cause(error)
            return TransportFailure(inner.kind, "dial tcp \(hostPort): \(inner.text)")
        }
    }

    static func address(host: String, port: String) -> String {
        host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
    }

    private static func shown(_ address: NIOCore.SocketAddress) -> String? {
        guard let ip = address.ipAddress, let port = address.port else { return nil }
        return ip.contains(":") ? "[\(ip)]:\(port)" : "\(ip):\(port)"
    }

    /// Why an established connection failed.
    static func cause(_ error: any Error) -> TransportFailure {
        switch error {
        case let error as TransportFailure: error
        case let error as IOError:
            TransportFailure(.connection, "connect: \(SystemError.text(error.errnoCode))")
        case ChannelError.connectTimeout: TransportFailure(.timeout, "i/o timeout")
        case _ where isEOF(error): TransportFailure(.connection, "EOF")
        case is NIOSSLError, is NIOSSLExtraError, is BoringSSLError:
            TransportFailure(.connection, handshake("\(error)"))
        case is CancellationError: TransportFailure(.cancelled, "context canceled")
        default: TransportFailure(.connection, "\(error)")
        }
    }

    /// Whether an error only says that an established connection was closed. With TLS, that includes a close
    /// without close_notify.
    static func isEOF(_ error: any Error) -> Bool {
        switch error {
        case ChannelError.ioOnClosedChannel, ChannelError.alreadyClosed, ChannelError.eof,
            NIOSSLError.uncleanShutdown:
            true
        default: false
        }
    }

    /// Returns a helpful message if BoringSSL rejected the keyUsage of a certificate, or nil for other
    /// errors. Go accepts such certificates, but BoringSSL's check cannot be turned off.
    static func keyUsage(in message: String) -> String? {
        guard message.contains("KEY_USAGE_BIT_INCORRECT") else { return nil }
        return "tls: the keyUsage of the peer's certificate does not allow this handshake, even with "
            + "insecure_skip_verify; reissue it with keyUsage=digitalSignature,keyEncipherment or without keyUsage"
    }

    private static func handshake(_ message: String) -> String {
        if let text = keyUsage(in: message) { return text }
        if message.contains("CERTIFICATE_VERIFY_FAILED") {
            // BoringSSL does not give the reason. An unknown CA is by far the most frequent one.
            return "tls: failed to verify certificate: x509: certificate signed by unknown authority"
        }
        if message.contains("failedToValidateHostname") || message.contains("Couldn't find hostname") {
            return
                "tls: failed to verify certificate: x509: certificate is not valid for the mail server's name"
        }
        if message.contains("WRONG_VERSION_NUMBER") {
            return "tls: first record does not look like a TLS handshake"
        }
        if message.contains("eofDuringHandshake") { return "EOF" }
        return "tls: \(message)"
    }
}
