import CCurl

/// How each kind of state that libcurl can keep between requests is handled.
///
/// - Connections and proxy tunnels are reused only by requests with equal `ClientProfile.connectionKey`.
///   `SocketTable` shuts down those that the server has closed or that stay idle, and
///   `ConnectionGenerations` retires those that have stopped responding.
/// - Addresses come from the request's own `DialPlan`. A request without one gets no socket for a name.
/// - Failed lookups and TLS sessions: see `configureCaches`.
/// - Parsed CAs come from `TrustStore`, which overrides any that libcurl has.
/// - Cookies, HSTS, Alt-Svc, `.netrc` and TLS early data are off by default, and their options are never
///   set, not even to 0: a build may lack them, and setting `CURLOPT_ALTSVC_CTRL` creates an Alt-Svc cache.
/// - Authentication keeps no state: `Authorization` is an ordinary header, and a proxy gets Basic
///   credentials with each request.
/// - The HTTP version is negotiated for each connection, but old versions remember it for the host: see
///   `versionOffer` and `rejectsConnection`.
/// - Redirects are followed by `RedirectRule`.
/// - The options of a handle belong to its profile, and `prepare` sets all that depend on the request.
/// - Error details and the retry count stay in a handle: see `isReusable`.
extension Transfer {
    /// How long libcurl caches the result of a DNS lookup. One second would be too short, because older
    /// libcurl versions count only whole seconds. An entry could then expire before its request has
    /// connected.
    private static let addressSeconds: Int = 2

    func configureCaches() {
        set(CURLOPT_MAXAGE_CONN, limits.idleSeconds)
        set(CURLOPT_DNS_CACHE_TIMEOUT, Self.addressSeconds)
        // Disable TLS session resumption, as Alertmanager does. With certificate verification off, libcurl
        // 8.12 to 8.19 would resume a session that used another client certificate.
        set(CURLOPT_SSL_SESSIONID_CACHE, 0)
    }

    /// Whether the request has left nothing in the handle that could affect the next one.
    ///
    /// Some libcurl versions never reset a handle's `errno`, verification result or retry count. An old
    /// `errno` would turn a later disconnect into "connection refused". And libcurl allows only five retries,
    /// which all requests of the handle would have to share.
    var isReusable: Bool {
        (result == CURLE_OK || lacksAddresses) && sendCount < 2 && loop.number(easy, CURLINFO_OS_ERRNO) == 0
    }
}
