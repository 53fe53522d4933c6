package import AMMessages
import AMText

/// One request in a chain of redirects.
package struct Hop: Sendable, Equatable {
    package var method: String
    package var url: TargetURL
    /// The caller's headers that this request may carry.
    package var headers: HTTPFields
    /// Whether the caller's body is sent.
    package var carriesBody = true
    /// Whether the chain has left the first host and its subdomains. From then on no credentials are sent.
    package var hasLeftFirstHost = false
    /// Whether the credentials and headers of the options are sent.
    package var carriesOptions = true
    /// How many requests of the chain were sent before this one.
    package var before = 0

    /// The URL for error messages. After a redirect it lacks its query, which comes from a server and may hold
    /// a secret.
    var shownURL: String { before > 0 ? url.redactedText : url.shown }

    /// The first request of a chain.
    package init(method: String, url: TargetURL, headers: HTTPFields) {
        self.method = method
        self.url = url
        self.headers = headers
    }
}

/// Go's rules for redirects, as pure functions. Unlike Go, they send no Referer, because a URL may be a secret.
/// Source: Go net/http client.go (redirectBehavior, makeHeadersCopier, defaultCheckRedirect).
package enum RedirectRule {
    package enum Decision: Sendable, Equatable {
        /// The response is the result.
        case stay
        /// Send this request next.
        case follow(Hop)
        /// The chain fails: the URL to show, and the cause.
        case fail(url: String, cause: String)
    }

    /// The maximum number of requests in one chain.
    package static let limit = 10

    /// Headers that are sent to the first host only.
    static let sensitive = [
        "authorization", "www-authenticate", "cookie", "cookie2", "proxy-authorization", "proxy-authenticate",
    ]

    /// Headers that describe the body; they are dropped with it.
    private static let describingBody = [
        "content-encoding", "content-language", "content-location", "content-type", "content-length",
    ]

    /// Decides how to handle a response. `location` is its Location header, `first` the first URL of the
    /// chain.
    package static func decide(status: Int, location: String?, after hop: Hop, first: TargetURL) -> Decision {
        guard [301, 302, 303, 307, 308].contains(status), let location, !location.isEmpty else {
            return .stay
        }
        let target: TargetURL
        do {
            target = try hop.url.resolving(location)
        } catch {
            // Remove the quoted URL from the error message, because it may hold a secret.
            let reason = AddressMask.withoutQuotes(error.reason)
            return .fail(url: hop.shownURL, cause: "failed to parse Location header: \(reason)")
        }
        guard hop.before + 1 < limit else {
            // Report the location as the server sent it, not the resolved URL.
            let shown = (try? TargetURL(parsing: location)) ?? target
            return .fail(url: shown.redactedText, cause: "stopped after \(limit) redirects")
        }
        var next = hop
        next.before += 1
        next.url = target
        if status < 307 {
            if hop.method != "GET", hop.method != "HEAD" { next.method = "GET" }
            next.carriesBody = false
            next.headers.all.removeAll { describingBody.contains($0.name.lowercased()) }
        }
        if !next.hasLeftFirstHost, !isSameOrBelow(target.host, first.host) { next.hasLeftFirstHost = true }
        if next.hasLeftFirstHost {
            next.headers.all.removeAll { sensitive.contains($0.name.lowercased()) }
        }
        // Any header may be a secret, and a request without the body delivers nothing. So a sign-in page on
        // another host gets none of them, and neither does a network without TLS.
        let leavesTLS: Bool = hop.url.scheme == "https" && target.scheme != "https"
        if !next.carriesBody, leavesTLS || target.host.lowercased() != hop.url.host.lowercased() {
            next.headers = HTTPFields()
            next.carriesOptions = false
        }
        return .follow(next)
    }

    /// Whether a host equals `parent` or is a subdomain of it. Source: Go net/http isDomainOrSubdomain.
    static func isSameOrBelow(_ sub: String, _ parent: String) -> Bool {
        let sub = sub.lowercased()
        let parent = parent.lowercased()
        if sub == parent { return true }
        // An IP address has no subdomains.
        if sub.utf8.contains(UInt8(ascii: ":")) || sub.utf8.contains(UInt8(ascii: "%")) { return false }
        return sub.hasSuffix("." + parent)
    }
}
