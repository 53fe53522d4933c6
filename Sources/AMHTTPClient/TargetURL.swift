/// The parts of a URL that are needed to send a request. Bytes that must not be sent as they are get escaped.
/// Source: Go net/url (Parse, URL.String, EscapedPath), RFC 3986.
package struct TargetURL: Sendable, Equatable {
    /// The user name and password before the host, with percent escapes resolved.
    package struct User: Sendable, Equatable {
        package var name: String
        /// Nil if the URL has no colon after the name.
        package var password: String?
    }

    /// A parse error, with Go's message.
    package struct Problem: Error, Sendable, Equatable {
        /// Such as `net/url: invalid control character in URL`.
        package var text: String
    }

    /// In lower case; empty for a relative reference.
    package var scheme = ""
    /// Nil if the URL has no `@`.
    package var user: User?
    /// As written, without the brackets of an IPv6 address.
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
    package init(parsing text: String) throws(Problem) {
        var rest = Array(text.utf8)[...]
        guard !rest.contains(where: { $0 < 0x20 || $0 == 0x7F }) else {
            throw Problem(text: "net/url: invalid control character in URL")
        }
        if let hash = rest.firstIndex(of: UInt8(ascii: "#")) {
            fragment = String(decoding: rest[(hash + 1)...], as: UTF8.self)
            rest = rest[..<hash]
        }
        if let mark = rest.firstIndex(of: UInt8(ascii: "?")) {
            query = URLBytes.escaping(rest[(mark + 1)...], where: URLBytes.isAllowedInQuery)
            rest = rest[..<mark]
        }
        try readScheme(&rest)
        if rest.starts(with: [0x2F, 0x2F]) {
            rest = rest.dropFirst(2)
            let end = rest.firstIndex(of: UInt8(ascii: "/")) ?? rest.endIndex
            hasAuthority = true
            try readAuthority(rest[..<end])
            rest = rest[end...]
        }
        if let bad = URLBytes.firstBadEscape(rest) { throw Problem(text: "invalid URL escape \(bad)") }
        path = URLBytes.escaping(rest, where: URLBytes.isAllowedInPath)
    }

    private mutating func readScheme(_ rest: inout ArraySlice<UInt8>) throws(Problem) {
        for (offset, byte) in rest.enumerated() {
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"): continue
            case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "+"), UInt8(ascii: "-"),
                UInt8(ascii: "."):
                if offset == 0 { return try rejectColonInFirstSegment(rest) }
            case UInt8(ascii: ":"):
                guard offset > 0 else { throw Problem(text: "missing protocol scheme") }
                scheme = String(decoding: rest.prefix(offset), as: UTF8.self).lowercased()
                rest = rest.dropFirst(offset + 1)
                return
            default:
                return try rejectColonInFirstSegment(rest)
            }
        }
    }

    /// Rejects a URL without a valid scheme if it has a colon before the first slash, such as `1.2.3.4:80/x`.
    /// The part before the colon could be mistaken for a scheme. Go rejects such URLs too.
    private func rejectColonInFirstSegment(_ rest: ArraySlice<UInt8>) throws(Problem) {
        let segment = rest.prefix { $0 != UInt8(ascii: "/") }
        if segment.contains(UInt8(ascii: ":")) {
            throw Problem(text: "first path segment in URL cannot contain colon")
        }
    }

    private mutating func readAuthority(_ bytes: ArraySlice<UInt8>) throws(Problem) {
        var hostBytes = bytes
        if let at = bytes.lastIndex(of: UInt8(ascii: "@")) {
            let info = bytes[..<at]
            guard info.allSatisfy(URLBytes.isAllowedInUserinfo) else {
                throw Problem(text: "net/url: invalid userinfo")
            }
            if let bad = URLBytes.firstBadEscape(info) { throw Problem(text: "invalid URL escape \(bad)") }
            let parts = info.split(
                separator: UInt8(ascii: ":"), maxSplits: 1, omittingEmptySubsequences: false)
            user = User(
                name: URLBytes.unescaping(parts[0]),
                password: parts.count > 1 ? URLBytes.unescaping(parts[1]) : nil)
            hostBytes = bytes[(at + 1)...]
        }
        try readHost(hostBytes)
    }

    private mutating func readHost(_ bytes: ArraySlice<UInt8>) throws(Problem) {
        var name = bytes
        var tail = bytes[bytes.endIndex...]
        if bytes.first == UInt8(ascii: "[") {
            guard let end = bytes.lastIndex(of: UInt8(ascii: "]")) else {
                throw Problem(text: "missing ']' in host")
            }
            name = bytes[(bytes.startIndex + 1)..<end]
            tail = bytes[(end + 1)...]
        } else if let colon = bytes.lastIndex(of: UInt8(ascii: ":")) {
            name = bytes[..<colon]
            tail = bytes[colon...]
        }
        let digits = tail.dropFirst()
        guard tail.isEmpty || tail.first == UInt8(ascii: ":"), digits.allSatisfy(URLBytes.isDigit) else {
            let shown = String(decoding: tail, as: UTF8.self)
            throw Problem(text: "invalid port \"\(shown)\" after host")
        }
        if let bad = name.first(where: { !URLBytes.isAllowedInHost($0) }) {
            let shown = String(decoding: [bad], as: UTF8.self)
            throw Problem(text: "invalid character \"\(shown)\" in host name")
        }
        host = String(decoding: name, as: UTF8.self)
        port = String(decoding: digits, as: UTF8.self)
    }
}

extension TargetURL {
    /// Go's error message if no request can be sent to this URL, otherwise nil.
    package var obstacle: String? {
        guard scheme == "http" || scheme == "https" else {
            return "unsupported protocol scheme \"\(scheme)\""
        }
        if host.isEmpty { return "http: no Host in request URL" }
        if !port.isEmpty, UInt16(port) == nil { return "dial tcp: address \(port): invalid port" }
        return nil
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
    package var place: String {
        var copy = self
        copy.query = nil
        copy.fragment = nil
        return copy.text(userinfo: nil)
    }

    /// The URL for the Referer header, without user and password.
    package var withoutUser: String { text(userinfo: nil) }

    private func text(userinfo: String?) -> String {
        var out = scheme.isEmpty ? "" : "\(scheme):"
        if hasAuthority { out += "//" + (userinfo.map { "\($0)@" } ?? "") + hostHeader }
        out += path
        if let query { out += "?\(query)" }
        if let fragment { out += "#\(fragment)" }
        return out
    }
}
