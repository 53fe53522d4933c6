import CCurl

/// How each kind of state that libcurl can keep between requests is handled.
///
/// - Connections and proxy tunnels are reused within one `ClientProfile.connectionKey`. `SocketTable` ends those
///   that the server has closed, and `TransferLoop+Connections` those on which a request got no response.
/// - Addresses, failed lookups and TLS sessions: see `configureCaches`.
/// - Parsed CAs come from `TrustStore`, which overrides any that libcurl has.
/// - Cookies, HSTS, Alt-Svc, `.netrc` and TLS early data are off until an option enables them, and none does.
///   They are not set to 0 either: a build may lack these options, and `CURLOPT_ALTSVC_CTRL` creates its cache.
/// - Logins keep no state: `Authorization` is an ordinary header, and a proxy gets Basic with each request.
/// - The HTTP version is negotiated for each connection, and redirects are followed by `RedirectRule`.
/// - The options of a handle belong to its profile, and `prepare` sets all that depend on the request.
/// - Error details and the retry count stay in a handle: see `isReusable`.
extension Transfer {
    /// How long new connections use the result of a DNS lookup. Older libcurl versions count whole seconds,
    /// so with 1 an entry could expire before the request that has added it connects.
    private static let addressSeconds: Int = 2

    func configureCaches() {
        set(CURLOPT_MAXAGE_CONN, limits.idleSeconds)
        // With the default of 60 s, a receiver that has moved would be dialled at its old address.
        set(CURLOPT_DNS_CACHE_TIMEOUT, Self.addressSeconds)
        // Without verification, libcurl 8.12 to 8.19 resumes a session that used another client certificate.
        // Alertmanager resumes no sessions either.
        set(CURLOPT_SSL_SESSIONID_CACHE, 0)
    }

    /// Whether the request has left nothing in the handle that could affect the next one.
    ///
    /// Some libcurl versions never reset `errno`, the verification result or the retry count. They would
    /// report "connection refused" for a later disconnect, and fail at the sixth retry, counted over all
    /// requests of the handle.
    var isReusable: Bool {
        (result == CURLE_OK || lacksAddresses) && sendings < 2 && loop.number(easy, CURLINFO_OS_ERRNO) == 0
    }
}
