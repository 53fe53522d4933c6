package import AMText

/// The parts of a URL that are needed to send a request. They stay as the user wrote them, except that bytes
/// which cannot be sent are escaped, and a non-ASCII host name is converted.
package struct TargetURL: Sendable, Equatable {
    /// In lower case; empty for a relative reference.
    package var scheme = ""
    /// Nil if the URL has no `@`.
    package var user: GoURL.User?
    /// As written or in its `xn--` form, without the brackets of an IPv6 address.
    package var host = ""
    /// As written; empty if there is none.
    package var port = ""
    /// The path, percent-encoded.
    package var path = ""
    /// The part after `?`, escaped, or nil without a `?`.
    package var query: String?
    /// The part after `#`; never sent.
    package var fragment: String?
    /// Whether the reference has `//`, even before an empty host.
    var hasAuthority = false

    /// Reads a URL or a relative reference.
    package init(parsing text: String) throws(URLError) {
        var (url, raw) = try GoURL.parseUpToFragment(text)
        url.host = raw.host ?? ""
        scheme = url.scheme
        user = url.user
        host = url.hostname
        port = url.port
        hasAuthority = raw.host != nil
        path = URLEscape.encode(raw.path) { URLEscape.isValid(byte: $0, in: .path) }
        if url.forcesQuery || !url.rawQuery.isEmpty {
            query = URLEscape.encode(url.rawQuery) { $0 > 0x20 && $0 < 0x7F }
        }
        // The Referer header includes the fragment, so it must not have control characters.
        fragment = raw.fragment.map { URLEscape.encode($0) { $0 >= 0x20 && $0 != 0x7F } }
        // If the host gains or loses brackets, check it again, because other escapes are valid inside them.
        if hostHeader != url.host { _ = try GoURL(parsing: "//" + hostHeader) }
        // If this fails, `hostObstacle` has the reason.
        if case .success(let converted)? = convertedHost { host = converted }
    }

    /// The result of converting the host to ASCII, or nil if it is ASCII already or an IPv6 address.
    private var convertedHost: Result<String, InternationalName.Failure>? {
        guard host.utf8.contains(where: { $0 >= 0x80 || $0 == UInt8(ascii: "%") }),
            !host.utf8.contains(UInt8(ascii: ":"))
        else { return nil }
        let name: String = URLEscape.decodePathSegment(host) ?? host
        guard name.utf8.contains(where: { $0 >= 0x80 }) else { return nil }
        return Result { () throws(InternationalName.Failure) in try InternationalName.ascii(name) }
    }

    /// Why the host has no ASCII form, or nil if it has one.
    var hostObstacle: String? {
        if case .failure(let failure)? = convertedHost { failure.text } else { nil }
    }

    /// The error message if no request can be sent to this URL, otherwise nil.
    package var obstacle: String? {
        guard scheme == "http" || scheme == "https" else {
            return "unsupported protocol scheme \"\(scheme)\""
        }
        if host.isEmpty { return "http: no Host in request URL" }
        if !port.isEmpty, UInt16(port) == nil { return "dial tcp: address \(port): invalid port" }
        return hostObstacle
    }

    /// The port as written, or the default port of the scheme.
    package var effectivePort: String { port.isEmpty ? (scheme == "https" ? "443" : "80") : port }

    /// The host as written in a URL: an IPv6 address in brackets.
    package var bracketedHost: String { host.utf8.contains(UInt8(ascii: ":")) ? "[\(host)]" : host }

    /// The value of the Host header, with a port only if the URL has one.
    package var hostHeader: String { port.isEmpty ? bracketedHost : "\(bracketedHost):\(port)" }

    /// Scheme, host and port. Requests with the same origin share a queue and connections.
    package var origin: String { "\(scheme)://\(bracketedHost.lowercased()):\(effectivePort)" }

    /// The URL to request: without user and fragment, and with a path.
    package var requested: String {
        let start = path.isEmpty ? "/" : path
        return "\(scheme)://\(hostHeader)\(start)" + (query.map { "?\($0)" } ?? "")
    }

    /// The URL for error messages, with the password replaced by `***`. Source: Go net/http stripPassword.
    package var shown: String { text(userinfo: user.map { $0.password == nil ? $0.name : "\($0.name):***" }) }

    /// The URL without user, query and fragment, for messages that must not show secrets from a server or the
    /// configuration.
    package var redactedText: String {
        var copy = self
        copy.query = nil
        copy.fragment = nil
        return copy.text(userinfo: nil)
    }

    private func text(userinfo: String?) -> String {
        var out = scheme.isEmpty ? "" : "\(scheme):"
        if hasAuthority { out += "//" + (userinfo.map { "\($0)@" } ?? "") + hostHeader }
        out += path
        if let query { out += "?\(query)" }
        if let fragment { out += "#\(fragment)" }
        return out
    }
}
