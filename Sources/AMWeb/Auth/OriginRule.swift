internal import AMBytes
internal import AMCore
internal import AMMessages
package import AMText

/// Which web pages may call the API through their visitors' browsers.
package struct OriginRule: Sendable {
    /// `--web.cors.origin`, or nil if it was not given.
    private let pattern: Regexp?
    /// The host and port of the external URL. The server's own pages are normally recognised by an `Origin`
    /// that matches the `Host` header. A proxy may replace `Host`, so an `Origin` with this host counts too.
    private let externalHost: String?

    package init(pattern: Regexp? = nil, externalURL: String = "") {
        self.pattern = pattern
        externalHost = (try? GoURL(parsing: externalURL))?.host
    }

    /// - Parameter listed: `origins` of the access file, or nil if there is no such file.
    func permission(of request: HTTPRequest, listed: Set<String>?) -> CrossOrigin {
        guard let origin = request.headers["Origin"], !origin.isEmpty else { return .refused }
        if listed?.contains(origin) == true { return .listed(origin) }
        return pattern?.matchesWhole(origin) == true ? .matched(origin) : .refused
    }

    /// Whether a browser has sent this request for a page of another origin, and it may change something.
    /// Other clients send neither `Sec-Fetch-Site` nor `Origin`.
    /// Source: Go net/http CrossOriginProtection.
    func isChangeFromElsewhere(_ request: HTTPRequest, needing right: Access.Right) -> Bool {
        // A GET that needs the right `send` may change state: it can report a beat to a heartbeat.
        if right != .send, ["GET", "HEAD", "OPTIONS"].contains(request.method) { return false }
        if let site = request.headers["Sec-Fetch-Site"] { return site != "same-origin" && site != "none" }
        guard let origin = request.headers["Origin"] else { return false }
        return ![request.headers["Host"], externalHost].compactMap(\.self).contains { host in
            ["http://", "https://"].contains { origin.equalsIgnoringASCIICase($0 + host) }
        }
    }
}
