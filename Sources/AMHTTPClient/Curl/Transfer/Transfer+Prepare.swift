import AMMessages
import AMText
import CCurl

extension Transfer {
    /// Sets the handle up to send the request to its current URL, which redirects may have changed.
    /// - Parameter store: The CAs to trust, or nil if neither the server nor the proxy uses TLS.
    /// - Throws: If a header is invalid, or libcurl rejects an option.
    func prepare(
        _ job: QueuedRequest, through route: ProxyChoice.Route, trusting store: TrustStore?
    ) throws(RequestLines.Invalid) {
        self.job = job
        beginReceiving()
        let hop = job.hop
        let mayHaveBody = hop.carriesBody && !(job.request.body.isEmpty && !Self.sendsLength(hop.method))
        if let store { setTLS(trusting: store) }
        setFreshConnection(job.isRetry)
        setProxy(route, to: hop.url)
        try setLines(for: hop, hasBody: mayHaveBody)
        setURL(of: job.parsedURL)
        setAddresses(of: job.plan)
        setForm(mayHaveBody ? .withBody(hop.method) : .withoutBody(hop.method))
        if mayHaveBody { setBody(job.request.body) }
        if let setupError { throw RequestLines.Invalid(text: setupError) }
    }

    /// Methods that send `Content-Length: 0` for an empty body. Source: Go net/http shouldSendContentLength.
    private static func sendsLength(_ method: String) -> Bool {
        method == "POST" || method == "PUT" || method == "PATCH"
    }

    private func setForm(_ wanted: Form) {
        guard form != wanted else { return }
        form = wanted
        switch wanted {
        case .withBody(let method):
            set(CURLOPT_POST, 1)
            set(CURLOPT_CUSTOMREQUEST, text: method == "POST" ? nil : method)
        case .withoutBody("HEAD"):
            set(CURLOPT_CUSTOMREQUEST, text: nil)
            set(CURLOPT_NOBODY, 1)
        case .withoutBody(let method):
            set(CURLOPT_HTTPGET, 1)
            set(CURLOPT_CUSTOMREQUEST, text: method == "GET" ? nil : method)
        }
    }

    /// Sets the URL. With the option `server_name`, libcurl gets a URL with that name as its host, so that it
    /// uses the name for SNI and to verify the certificate. CONNECT_TO then directs the connection to the
    /// real host, and the Host header is set explicitly. libcurl does not share such a connection with other
    /// requests to the same host.
    private func setURL(of parsedURL: QueuedRequest.ParsedURL) {
        let name = profile.options.tls.serverName
        var text = parsedURL.requested
        var detour = ""
        if parsedURL.url.scheme == "https", !name.isEmpty {
            var renamed = parsedURL.url
            renamed.host = name
            renamed.port = renamed.effectivePort
            text = renamed.requested
            detour = "\(renamed.bracketedHost):\(renamed.port):\(parsedURL.url.bracketedHost):\(renamed.port)"
        }
        if text != url {
            url = text
            set(CURLOPT_URL, text: text, for: "the URL")
        }
        guard detour != connectToText else { return }
        connectToText = detour
        let old = connectTo
        connectTo = detour.isEmpty ? nil : curl_slist_append(nil, detour)
        set(CURLOPT_CONNECT_TO, pointer: connectTo, for: "tls_config.server_name")
        curl_slist_free_all(old)
    }

    func setFreshConnection(_ wanted: Bool) {
        guard needsFreshConnection != wanted else { return }
        needsFreshConnection = wanted
        set(CURLOPT_FRESH_CONNECT, wanted ? 1 : 0)
    }

    static func port(ofProxy url: TargetURL) -> String {
        url.port.isEmpty && url.scheme.hasPrefix("socks5") ? "1080" : url.effectivePort
    }

    private func setProxy(_ route: ProxyChoice.Route, to target: TargetURL) {
        var wanted = ""
        var named: TargetURL?
        if case .proxy(let way) = route {
            named = way
            // Go resolves the host name at the proxy for both `socks5` and `socks5h`.
            let scheme = way.scheme.hasPrefix("socks5") ? "socks5h" : way.scheme
            wanted = "\(scheme)://\(way.bracketedHost):\(Self.port(ofProxy: way))"
        }
        let key = wanted + (named?.user.map { " \($0.name) \($0.password ?? "")" } ?? "")
        guard proxy != key else { return }
        proxy = key
        set(CURLOPT_PROXY, text: wanted, for: "proxy_url")
        set(CURLOPT_PROXYUSERNAME, text: named?.user?.name, for: "proxy_url")
        set(CURLOPT_PROXYPASSWORD, text: named?.user.map { $0.password ?? "" }, for: "proxy_url")
    }

    private func setLines(for hop: Hop, hasBody: Bool) throws(RequestLines.Invalid) {
        let key = LinesKey(
            headers: hop.headers, carriesOptions: hop.carriesOptions, user: hop.url.user,
            hasLeftFirstHost: hop.hasLeftFirstHost, host: hostLine(of: hop.url), hasBody: hasBody,
            generation: profile.headerGeneration)
        guard key != linesKey else { return }
        let additions = RequestLines.Additions(
            authorization: profile.authorization, fields: profile.fields, host: key.host, hasBody: hasBody)
        let texts = try RequestLines.lines(for: hop, adding: additions)
        linesKey = key
        let old = (lines, proxyLines)
        lines = Self.list(texts)
        // These lines are sent to the proxy with CONNECT only.
        let connect =
            ["User-Agent: \(RequestLines.defaultUserAgent)", "Proxy-Connection:"] + profile.connectLines
        proxyLines = hop.url.scheme == "https" ? Self.list(connect) : nil
        set(CURLOPT_HTTPHEADER, pointer: lines)
        set(CURLOPT_PROXYHEADER, pointer: proxyLines, for: "proxy_connect_header")
        curl_slist_free_all(old.0)
        curl_slist_free_all(old.1)
    }

    /// Returns the Host header that Go would send, or nil if libcurl sends the same by itself. libcurl would
    /// drop a default port such as `:443`, and would send `server_name` instead of the real host.
    private func hostLine(of url: TargetURL) -> String? {
        let renames = url.scheme == "https" && !profile.options.tls.serverName.isEmpty
        let namesUsualPort = url.port == (url.scheme == "https" ? "443" : "80")
        return renames || namesUsualPort ? url.hostHeader : nil
    }

    private static func list(_ texts: [String]) -> UnsafeMutablePointer<curl_slist>? {
        var list: UnsafeMutablePointer<curl_slist>?
        for text in texts { list = curl_slist_append(list, text) ?? list }
        return list
    }
}
