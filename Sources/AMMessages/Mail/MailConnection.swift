/// A connection to a mail server: sends commands and receives replies.
package protocol MailConnection: Sendable {
    /// Whether the connection is encrypted.
    var isEncrypted: Bool { get }
    /// The next complete reply of the server.
    /// - Throws: The cause with Go's error message, e.g. `EOF`.
    func reply() async throws(TransportFailure) -> MailReply
    func send(_ bytes: [UInt8]) async throws(TransportFailure)
    /// Starts TLS and returns after the handshake.
    func startTLS() async throws(TransportFailure)
    /// Replaces the session's timeout by one that counts from now.
    func setTimeout(milliseconds: Int)
    /// Closes the connection. May be called more than once.
    func close()
}
