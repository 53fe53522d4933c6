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
    /// connections. They may all be closed too, or the server may process each copy of the request.
    /// CURLOPT_FRESH_CONNECT prevents this even when it is set so late, because libcurl reads it whenever it
    /// needs a connection.
    func prepareRetry() {
        setFreshConnection(true)
        // Mark the host as unresolved. If its addresses have expired from libcurl's cache by the time of the
        // retry, the loop then looks them up again, which libcurl must not do itself.
        job?.addresses = nil
    }

    /// Whether the request has lost a reused connection, and libcurl has not retried it. That happens if the
    /// connection breaks while a large body is written.
    var needsRetry: Bool {
        dial == nil && header.isEmpty
            && [CURLE_SEND_ERROR, CURLE_RECV_ERROR, CURLE_GOT_NOTHING, CURLE_HTTP2].contains(result)
    }
}
