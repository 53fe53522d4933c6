/// A URL, parsed and printed like Go's net/url.
/// Source: Go net/url; RFC 3986.
package struct GoURL: Sendable, Hashable {
    /// The decoded user name and password of a URL.
    package struct User: Sendable, Hashable {
        /// May be empty.
        package var name: String
        /// Nil if there was no colon.
        package var password: String?

        package init(name: String, password: String? = nil) {
            self.name = name
            self.password = password
        }
    }

    /// In lower case; empty for a relative reference.
    package var scheme = ""
    /// The part after the scheme if it is not a path, e.g. in `mailto:x@y`.
    package var opaque = ""
    /// Nil if there was no `@`.
    package var user: User?
    /// Host, or host and port, with an IPv6 address in brackets.
    package var host = ""
    package private(set) var path = ""
    /// The path as it is printed.
    package private(set) var escapedPath = ""
    /// The part after the first `?`, not decoded.
    package var rawQuery = ""
    package private(set) var fragment = ""
    private var escapedFragment = ""
    /// Whether the text ends with a `?` and an empty query.
    package var forcesQuery = false
    /// Whether the text had a scheme and a path but no authority, like `file:/x`.
    private var omitsHost = false

    /// Creates an empty relative reference.
    package init() {}

    /// Sets the path from decoded text.
    package mutating func setPath(_ decoded: String) {
        path = decoded
        escapedPath = decoded == "*" ? "*" : URLEscape.encode(decoded, .path)
    }

    /// The host without its port and without brackets.
    package var hostname: String {
        let end = host.utf8.lastIndex(of: UInt8(ascii: "]"))
        var name = Substring(host)
        if let colon = portColon { name = host[..<colon] }
        if name.utf8.first == UInt8(ascii: "["), let end, end < name.endIndex {
            name = host[host.index(after: host.startIndex)..<end]
        }
        return String(name)
    }

    /// The port; empty if there is none.
    package var port: String { portColon.map { String(host[host.index(after: $0)...]) } ?? "" }

    /// The position of the colon before the port.
    private var portColon: String.Index? {
        guard let colon = host.utf8.lastIndex(of: UInt8(ascii: ":")),
            host[host.index(after: colon)...].utf8.allSatisfy({ $0 &- UInt8(ascii: "0") < 10 })
        else { return nil }
        let isBracketed = host.utf8.first == UInt8(ascii: "[")
        if isBracketed, let end = host.utf8.lastIndex(of: UInt8(ascii: "]")) {
            return end < colon ? colon : nil
        }
        return colon
    }

    /// The decoded parameters of the query, in order, without those that cannot be decoded.
    package var query: [(String, String)] { URLQuery.parse(rawQuery).parameters }

    /// The target for the request line of HTTP.
    package var requestTarget: String {
        var target = opaque
        if target.isEmpty {
            target = escapedPath.isEmpty ? "/" : escapedPath
        } else if target.utf8.starts(with: "//".utf8) {
            target = scheme + ":" + target
        }
        return forcesQuery || !rawQuery.isEmpty ? target + "?" + rawQuery : target
    }
}

// Printing.
extension GoURL: CustomStringConvertible {
    package var description: String { text(user: user) }

    /// The URL as text, with `xxxxx` for the password.
    package var redacted: String {
        guard var masked = user, masked.password != nil else { return description }
        masked.password = "xxxxx"
        return text(user: masked)
    }

    private func text(user: User?) -> String {
        var out = scheme.isEmpty ? "" : scheme + ":"
        if !opaque.isEmpty {
            out += opaque
        } else {
            if !(omitsHost && host.isEmpty && user == nil) && !(scheme.isEmpty && host.isEmpty && user == nil)
            {
                if !host.isEmpty || !path.isEmpty || user != nil { out += "//" }
                if let user { out += Self.userinfo(user) + "@" }
                out += URLEscape.encode(host, .host)
            }
            let first = escapedPath.utf8.first
            if !escapedPath.isEmpty && first != UInt8(ascii: "/") && !host.isEmpty { out += "/" }
            if out.isEmpty && escapedPath.utf8.prefix(while: { $0 != UInt8(ascii: "/") }).contains(0x3A) {
                // Otherwise the first segment would look like a scheme.
                out += "./"
            }
            out += escapedPath
        }
        if forcesQuery || !rawQuery.isEmpty { out += "?" + rawQuery }
        if !fragment.isEmpty { out += "#" + escapedFragment }
        return out
    }

    /// Encodes a user for the part before the `@`.
    private static func userinfo(_ user: User) -> String {
        let name = URLEscape.encode(user.name, .userinfo)
        return user.password.map { name + ":" + URLEscape.encode($0, .userinfo) } ?? name
    }
}

// Used by the parser.
extension GoURL {
    /// Sets the path from encoded text.
    mutating func setEscapedPath(_ escaped: String) throws(URLError.Reason) {
        path = GoUTF8.string(try URLEscape.decode(escaped, .path))
        if URLEscape.isValid(escaped, .path) {
            escapedPath = escaped
        } else {
            escapedPath = URLEscape.encode(try URLEscape.decode(escaped, .path), .path)
        }
    }

    /// Sets the fragment from encoded text.
    mutating func setEscapedFragment(_ escaped: String) throws(URLError.Reason) {
        let decoded = try URLEscape.decode(escaped, .fragment)
        fragment = GoUTF8.string(decoded)
        escapedFragment =
            URLEscape.isValid(escaped, .fragment) ? escaped : URLEscape.encode(decoded, .fragment)
    }

    /// Records that the text had no authority.
    mutating func omitHost() { omitsHost = true }
}
