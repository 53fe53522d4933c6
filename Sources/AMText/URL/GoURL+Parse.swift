extension GoURL {
    /// The parts of a URL that `GoURL` decodes, as they were written.
    package struct RawParts {
        /// With its port, or nil without `//`.
        package var host: String?
        /// The path or the opaque part.
        package var path = ""
        /// Nil without `#`.
        package var fragment: String?
    }

    /// Parses an absolute URL or a relative reference.
    /// - Throws: `URLError` with Go's error message.
    package init(parsing text: String) throws(URLError) {
        let (url, raw) = try Self.parseUpToFragment(text)
        self = url
        guard let fragment = raw.fragment else { return }
        do throws(URLError.Reason) {
            try setEscapedFragment(fragment)
        } catch {
            throw URLError(parsing: text, error)
        }
    }

    /// Like `init(parsing:)`, but the fragment is not checked, and is only in `raw`.
    package static func parseUpToFragment(_ text: String) throws(URLError) -> (url: GoURL, raw: RawParts) {
        let hash = text.utf8.firstIndex(of: UInt8(ascii: "#"))
        let beforeHash = String(text[..<(hash ?? text.endIndex)])
        var raw = RawParts(fragment: hash.map { String(text[text.utf8.index(after: $0)...]) })
        do throws(URLError.Reason) {
            let url = try parse(beforeHash, raw: &raw)
            return (url, raw)
        } catch {
            throw URLError(parsing: beforeHash, error)
        }
    }

    private static func parse(_ text: String, raw: inout RawParts) throws(URLError.Reason) -> GoURL {
        if text.utf8.contains(where: { $0 < 0x20 || $0 == 0x7F }) {
            throw URLError.Reason(text: "net/url: invalid control character in URL")
        }
        var url = GoURL()
        var rest = try consumeScheme(text, into: &url)
        if let mark = rest.utf8.firstIndex(of: UInt8(ascii: "?")) {
            let query = rest[rest.utf8.index(after: mark)...]
            url.rawQuery = String(query)
            url.forcesQuery = query.isEmpty
            rest = rest[..<mark]
        }
        if rest.utf8.first != UInt8(ascii: "/") {
            if !url.scheme.isEmpty {
                url.opaque = String(rest)
                raw.path = url.opaque
                return url
            }
            if rest.utf8.prefix(while: { $0 != UInt8(ascii: "/") }).contains(UInt8(ascii: ":")) {
                throw URLError.Reason(text: "first path segment in URL cannot contain colon")
            }
        }
        let isAuthority = !url.scheme.isEmpty || !rest.utf8.starts(with: "///".utf8)
        if isAuthority && rest.utf8.starts(with: "//".utf8) {
            let authority = Substring(rest.utf8.dropFirst(2))
            let end = authority.utf8.firstIndex(of: UInt8(ascii: "/")) ?? authority.endIndex
            rest = authority[end...]
            let at = authority[..<end].utf8.lastIndex(of: UInt8(ascii: "@"))
            let host = authority[(at.map(authority.utf8.index(after:)) ?? authority.startIndex)..<end]
            raw.host = String(host)
            url.host = try url.parsedHost(host)
            if let at { try url.parseUser(authority[..<at]) }
        } else if !url.scheme.isEmpty && rest.utf8.first == UInt8(ascii: "/") {
            url.omitHost()
        }
        raw.path = String(rest)
        try url.setEscapedPath(raw.path)
        return url
    }

    /// Consumes a scheme and its colon, if the text begins with one.
    private static func consumeScheme(_ text: String, into url: inout GoURL) throws(URLError.Reason)
        -> Substring
    {
        for index in text.utf8.indices {
            let byte = text.utf8[index]
            switch Unicode.Scalar(byte) {
            case "a"..."z", "A"..."Z": continue
            case "0"..."9", "+", "-", ".":
                if index == text.startIndex { return Substring(text) }
            case ":":
                if index == text.startIndex { throw URLError.Reason(text: "missing protocol scheme") }
                url.scheme = text[..<index].lowercased()
                return text[text.utf8.index(after: index)...]
            default: return Substring(text)
            }
        }
        return Substring(text)
    }

    /// Parses `user:password`.
    private mutating func parseUser(_ userinfo: Substring) throws(URLError.Reason) {
        let isValid = userinfo.utf8.allSatisfy { byte in
            byte.isASCIIAlphanumeric || "-._:~!$&'()*+,;=%@".utf8.contains(byte)
        }
        guard isValid else { throw URLError.Reason(text: "net/url: invalid userinfo") }
        let colon = userinfo.utf8.firstIndex(of: UInt8(ascii: ":"))
        let name = userinfo[..<(colon ?? userinfo.endIndex)]
        user = User(name: GoUTF8.string(try URLEscape.decode(String(name), .userinfo)))
        guard let colon else { return }
        let password = String(userinfo[userinfo.utf8.index(after: colon)...])
        user?.password = GoUTF8.string(try URLEscape.decode(password, .userinfo))
    }

    /// Checks and decodes a host with or without a port.
    private func parsedHost(_ text: Substring) throws(URLError.Reason) -> String {
        var port = Substring()
        if text.utf8.dropFirst().contains(UInt8(ascii: "[")) {
            throw URLError.Reason(text: "invalid IP-literal")
        }
        if text.utf8.first == UInt8(ascii: "[") {
            guard let end = text.utf8.lastIndex(of: UInt8(ascii: "]")) else {
                throw URLError.Reason(text: "missing ']' in host")
            }
            port = text[text.utf8.index(after: end)...]
        } else {
            // For `http` and `https`, the port starts at the first colon, so `a:b:80` fails the port check
            // below. Other schemes use the last colon, so their host may contain colons.
            let colon = UInt8(ascii: ":")
            let isWeb = scheme == "http" || scheme == "https"
            let index = isWeb ? text.utf8.firstIndex(of: colon) : text.utf8.lastIndex(of: colon)
            if let index { port = text[index...] }
        }
        let digits = port.utf8.dropFirst()
        let isPort = port.isEmpty || port.utf8.first == UInt8(ascii: ":")
        guard isPort && digits.allSatisfy({ $0 &- UInt8(ascii: "0") < 10 }) else { throw .port(port) }
        return GoUTF8.string(try Self.decodedHost(text))
    }

    /// Decodes a host. The IPv6 zone after `%25` has its own rules.
    private static func decodedHost(_ text: Substring) throws(URLError.Reason) -> [UInt8] {
        guard text.utf8.first == UInt8(ascii: "["), let end = text.utf8.lastIndex(of: UInt8(ascii: "]"))
        else {
            return try URLEscape.decode(String(text), .host)
        }
        var zone: String.Index?
        var index = text.startIndex
        while index < end && zone == nil {
            if text[index..<end].utf8.starts(with: "%25".utf8) { zone = index }
            index = text.utf8.index(after: index)
        }
        guard let zone else { return try URLEscape.decode(String(text), .host) }
        return try URLEscape.decode(String(text[..<zone]), .host)
            + URLEscape.decode(String(text[zone..<end]), .zone)
            + URLEscape.decode(String(text[end...]), .host)
    }
}
