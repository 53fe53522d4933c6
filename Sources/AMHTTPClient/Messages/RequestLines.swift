import AMBytes
import AMMessages
import AMText

/// Builds the header lines of a request in the form that libcurl expects. All functions are pure.
enum RequestLines {
    /// Headers that libcurl adds by itself and Go does not send. A line without a value removes them.
    private static let unwanted = ["Accept:", "Expect:", "Proxy-Connection:"]

    /// A header that cannot be sent, with Go's error message.
    struct Invalid: Error, Equatable {
        var text: String
    }

    /// What the header lines depend on, besides the request's own URL and headers.
    struct Additions: Equatable {
        /// The value of the Authorization header from the options.
        var authorization: String?
        /// The headers of the setting `http_headers`.
        var fields: [HTTPFields.Field] = []
        /// The Host header, if it differs from libcurl's.
        var host: String?
        /// Whether a body is sent, which may be empty for a POST.
        var hasBody = false
    }

    /// The user agent of requests for which the caller sets none. Source: Go net/http defaultUserAgent.
    static let defaultUserAgent = "Go-http-client/1.1"

    /// Returns the header lines. For Authorization, the caller's header takes precedence, then the URL's
    /// user, then the options. Credentials from the options are not sent once a redirect has left the first
    /// host. `http_headers` are added to the other headers.
    static func lines(for hop: Hop, adding additions: Additions) throws(Invalid) -> [String] {
        var lines: [String] = []
        var has = (agent: false, type: false, authorization: false)
        for field in hop.headers.all {
            let name = HeaderName.canonical(field.name)
            switch name {
            case "Content-Length", "Transfer-Encoding", "Host": continue  // libcurl writes these.
            case "User-Agent": has.agent = true
            case "Content-Type": has.type = true
            case "Authorization": has.authorization = true
            default: break
            }
            lines.append(try line(name, field.value))
        }
        if !has.agent { lines.append("User-Agent: \(defaultUserAgent)") }
        if let host = additions.host { lines.append("Host: \(host)") }
        if !has.authorization, let value = authorization(hop, additions) {
            lines.append(try line("Authorization", value))
        }
        for field in additions.fields where hop.carriesOptions {
            let name = field.name
            if hop.hasLeftFirstHost, RedirectRule.sensitive.contains(name.lowercased()) { continue }
            if name == "Content-Type" { has.type = true }
            lines.append(try line(name, field.value))
        }
        lines += unwanted
        if additions.hasBody, !has.type { lines.append("Content-Type:") }
        return lines
    }

    private static func authorization(_ hop: Hop, _ additions: Additions) -> String? {
        if let user = hop.url.user { return basic(user.name, user.password ?? "") }
        return hop.hasLeftFirstHost || !hop.carriesOptions ? nil : additions.authorization
    }

    /// Basic authentication. Source: RFC 7617.
    static func basic(_ name: String, _ password: String) -> String {
        "Basic " + Base64.standard.encode(Array("\(name):\(password)".utf8))
    }

    /// Returns one header line.
    /// - Throws: If the name or value has a character that is invalid in a header, such as a line break.
    static func line(_ name: String, _ value: String) throws(Invalid) -> String {
        guard !name.isEmpty, name.utf8.allSatisfy(HeaderName.isToken) else {
            throw Invalid(text: "net/http: invalid header field name \"\(printable(name))\"")
        }
        guard value.utf8.allSatisfy({ ($0 >= 0x20 && $0 != 0x7F) || $0 == 0x09 }) else {
            throw Invalid(text: "net/http: invalid header field value for \"\(name)\"")
        }
        let bare = trimmedBlanks(value)
        // `Name:` would remove the header; `Name;` sends it without a value.
        return bare.isEmpty ? "\(name);" : "\(name): \(bare)"
    }

    private static func printable(_ name: String) -> String {
        String(decoding: name.utf8.map { $0 < 0x20 || $0 == 0x7F ? UInt8(ascii: "?") : $0 }, as: UTF8.self)
    }

    private static func trimmedBlanks(_ value: String) -> Substring {
        var rest = value[...]
        while rest.utf8.first == 0x20 || rest.utf8.first == 0x09 { rest.removeFirst() }
        while rest.utf8.last == 0x20 || rest.utf8.last == 0x09 { rest.removeLast() }
        return rest
    }
}
