import CCurl

/// A server may close an idle connection just as a request is sent on it. A request that loses a reused
/// connection before any response is therefore retried at once, but only once and on a new connection.
///
/// Alertmanager also resends such a request, with its next attempt. A request that fails on a new connection
/// or after a part of the response is not retried here.
extension Transfer {
    /// Called when the request is sent on a reused connection.
    ///
    /// In most cases libcurl retries the request itself, but on up to five more idle connections. They may
    /// all be closed, or the server may process each copy. So this sets CURLOPT_FRESH_CONNECT, which libcurl
    /// reads whenever it needs a connection.
    func prepareRetry() {
        setFreshConnection(true)
        // The addresses may have expired from libcurl's cache by the retry, and libcurl must not resolve the
        // name itself.
        job?.addresses = nil
    }

    /// Whether the request has lost a reused connection, and libcurl has not retried it. That happens if the
    /// connection breaks while a large body is written.
    var needsRetry: Bool {
        dial == nil && header.isEmpty
            && [CURLE_SEND_ERROR, CURLE_RECV_ERROR, CURLE_GOT_NOTHING, CURLE_HTTP2].contains(result)
    }
}
