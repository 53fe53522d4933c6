import CCurl

/// What a transfer records and reads about its own TLS connection.
extension Transfer {
    /// Nil without TLS, and as soon as libcurl has finished the transfer.
    private var connection: UnsafeMutablePointer<am_connection>? { am_curl_get_connection(easy) }

    /// Whether the transfer must be aborted before it sends anything, because libcurl has given it an
    /// HTTP/1.1 connection that another request still uses. Each of them could read the other's response.
    ///
    /// Only a request that offers HTTP/2 gets there: it has started just before its destination was known to
    /// speak HTTP/1.1, or after that was forgotten.
    func rejectsConnection() -> Bool {
        guard offer == .both, dial == nil, sendCount == 0, let connection, !connection.pointee.is_multiplexed,
            let other = loop.jobs[SendID(number: connection.pointee.last_request)]?.transfer,
            other !== self, other.connection == connection
        else { return false }
        hasMetBusyConnection = true
        loop.recordHTTP1(of: self)
        return true
    }

    /// Records that the request is being sent.
    func claimConnection(for job: QueuedRequest) {
        guard let connection else { return }
        connection.pointee.last_request = job.id.number
        responsesBeforeSending = connection.pointee.responses
        if !connection.pointee.is_multiplexed { loop.recordHTTP1(of: self) }
    }

    func countResponse() { connection?.pointee.responses += 1 }

    /// Whether the request waits on an HTTP/2 connection that has had no response since the request was sent.
    /// An HTTP/1.1 connection does not count, because libcurl closes it when its request is aborted.
    var awaitsSilentConnection: Bool {
        guard sendCount > 0, status == 0, result == nil, let connection else { return false }
        return connection.pointee.is_multiplexed && connection.pointee.responses == responsesBeforeSending
    }
}
