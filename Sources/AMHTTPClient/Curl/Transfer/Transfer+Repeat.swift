import CCurl

/// A server may close an idle connection just as a request is sent on it. A request that loses a reused
/// connection before any response is therefore retried at once, but only once and on a new connection.
///
/// Alertmanager also resends such a request, with its next attempt. A request that fails on a new connection
/// or after a part of the response is not retried here.
extension Transfer {
    /// Makes a possible retry use a new connection. Called when the request is sent on a reused one.
    ///
    /// If that connection turns out to be closed, libcurl usually retries by itself, on up to five other idle
    /// connections. They may all be closed too, or the server may process each copy of the request. With
    /// CURLOPT_FRESH_CONNECT, libcurl retries on a new connection instead. The option can be set during the
    /// transfer, because libcurl reads it whenever it needs a connection.
    func prepareRetry() {
        setFreshConnection(true)
        // The host's addresses may expire from libcurl's DNS cache before the retry. libcurl must not look
        // them up itself, because a hanging lookup could block all requests. Mark the host as unresolved, so
        // that `TransferLoop` does the lookup on another thread.
        job?.dropPlan()
    }

    /// Whether the request has lost a reused connection or could not use it, and libcurl has not retried it.
    /// A request loses its connection if that breaks while a large body is written.
    var needsRetry: Bool {
        guard dial == nil, header.isEmpty else { return false }
        return hasMetBusyConnection || hasMetUnfinishedConnection
            || [CURLE_SEND_ERROR, CURLE_RECV_ERROR, CURLE_GOT_NOTHING, CURLE_HTTP2].contains(result)
    }

    /// Behind a proxy, libcurl 7.88 reuses a connection that is still in its handshake, and then fails.
    var hasMetUnfinishedConnection: Bool { dial == nil && result == CURLE_FAILED_INIT }
}
