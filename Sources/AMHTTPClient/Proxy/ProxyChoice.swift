package import AMMessages

/// Decides which proxy a request uses, based only on the option, the URL and the environment.
/// Source: Go golang.org/x/net/http/httpproxy, prometheus/common config.ProxyConfig.
package struct ProxyChoice: Sendable {
    package enum Route: Sendable, Equatable {
        case direct
        case proxy(TargetURL)
        /// The request must not be sent, with Go's error message.
        case refused(String)
    }

    private var forHTTP: TargetURL?
    private var forHTTPS: TargetURL?
    private var exceptions: NoProxyRules?
    private var isCGI = false
    private var problem: String?

    package init(_ option: HTTPClientOptions.Proxy, environment: [String: String]) {
        switch option {
        case .none: break
        case .url(let text, let noProxy):
            if text.isEmpty { break }
            guard let proxy = Self.proxyURL(text) else {
                problem = "invalid proxy address"
                break
            }
            forHTTP = proxy
            forHTTPS = proxy
            // Without a `no_proxy` list, even localhost is reached through a proxy that the configuration
            // names.
            exceptions = noProxy.isEmpty ? nil : NoProxyRules(noProxy)
        case .environment:
            forHTTP = Self.first(of: ["HTTP_PROXY", "http_proxy"], in: environment).flatMap(Self.proxyURL)
            forHTTPS = Self.first(of: ["HTTPS_PROXY", "https_proxy"], in: environment).flatMap(Self.proxyURL)
            exceptions = NoProxyRules(Self.first(of: ["NO_PROXY", "no_proxy"], in: environment) ?? "")
            isCGI = !(environment["REQUEST_METHOD"] ?? "").isEmpty
        }
    }

    package func route(to url: TargetURL) -> Route {
        if let problem { return .refused(problem) }
        guard let proxy = url.scheme == "https" ? forHTTPS : forHTTP else { return .direct }
        // In a CGI script, HTTP_PROXY may come from a client's `Proxy:` header.
        if isCGI, url.scheme == "http" {
            return .refused(
                "refusing to use HTTP_PROXY value in CGI environment; see golang.org/s/cgihttpproxy")
        }
        if let exceptions, exceptions.excludes(host: url.host, port: url.effectivePort) { return .direct }
        return proxy.hostObstacle.map { .refused("invalid proxy address: " + $0) } ?? .proxy(proxy)
    }

    private static func first(of names: [String], in environment: [String: String]) -> String? {
        for name in names {
            if let value = environment[name], !value.isEmpty { return value }
        }
        return nil
    }

    /// `host:port` without a scheme counts as an HTTP proxy.
    private static func proxyURL(_ text: String) -> TargetURL? {
        // If this fails, the text is tried again with a scheme below.
        let asIs = try? TargetURL(parsing: text)
        if let asIs, !asIs.scheme.isEmpty, !asIs.host.isEmpty { return asIs }
        if text.contains("://") { return nil }
        // If this fails too, there is no proxy, as in Go.
        let completed = try? TargetURL(parsing: "http://" + text)
        if let completed, !completed.host.isEmpty { return completed }
        return nil
    }
}

extension ProxyChoice.Route {
    /// Whether the server or the proxy speaks TLS.
    func usesTLS(to target: TargetURL) -> Bool {
        if case .proxy(let proxy) = self, proxy.scheme == "https" { return true }
        return target.scheme == "https"
    }
}
