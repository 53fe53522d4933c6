import AMMessages
import CCurl

extension Transfer {
    /// The HTTP versions that a request offers.
    enum VersionOffer {
        /// HTTP/1.1, without negotiation.
        case withoutALPN
        case onlyHTTP1
        case both
        /// For gRPC.
        case onlyHTTP2
    }

    /// Chooses the HTTP version. CURLOPT_PIPEWAIT stays off: it makes a request wait without a limit to see
    /// whether another request's new connection offers HTTP/2, so one hanging handshake would hold up all
    /// requests to that host.
    func setVersion(_ wanted: VersionOffer) {
        guard offer != wanted else { return }
        offer = wanted
        let usesALPN: Bool = wanted != .withoutALPN && profile.options.enableHTTP2
        set(CURLOPT_SSL_ENABLE_ALPN, usesALPN ? 1 : 0, for: "enable_http2")
        switch wanted {
        case .both:
            // A libcurl that was built without HTTP/2 rejects this option, and HTTP/1.1 is used instead.
            if am_curl_set_long(easy, CURLOPT_HTTP_VERSION, Int(CURL_HTTP_VERSION_2TLS)) != CURLE_OK {
                fallthrough
            }
        case .withoutALPN, .onlyHTTP1:
            set(CURLOPT_HTTP_VERSION, Int(CURL_HTTP_VERSION_1_1), for: "enable_http2")
        case .onlyHTTP2:
            set(CURLOPT_HTTP_VERSION, Int(CURL_HTTP_VERSION_2_PRIOR_KNOWLEDGE), for: "gRPC")
            // Use each connection only once, because libcurl 7.88 fails the second request on a connection
            // that began with HTTP/2 without negotiation.
            set(CURLOPT_FORBID_REUSE, 1)
        }
    }
}
