internal import AMMessages
internal import AMText

/// Responses in Alertmanager's formats.
enum Responses {
    /// A response without a body or content type.
    static func empty(_ status: Int) -> HTTPResponse { HTTPResponse(status: status) }

    /// A plain text error, as Go's http.Error writes it: with a newline and `nosniff`.
    static func error(_ status: Int, _ text: String) -> HTTPResponse {
        var response = plain(status, text + "\n")
        response.headers.add("X-Content-Type-Options", "nosniff")
        return response
    }

    /// Text without `nosniff`.
    static func plain(_ status: Int, _ text: String) -> HTTPResponse {
        HTTPResponse(
            status: status, headers: HTTPFields([.init("Content-Type", "text/plain; charset=utf-8")]),
            body: .bytes(Array(text.utf8)))
    }

    static func json(_ status: Int, _ body: [UInt8]) -> HTTPResponse {
        HTTPResponse(
            status: status, headers: HTTPFields([.init("Content-Type", "application/json")]),
            body: .bytes(body))
    }

    /// The error of a handler: a JSON string and a newline.
    static func problem(_ status: Int, _ text: String) -> HTTPResponse {
        var body: [UInt8] = []
        JSONWriter.string(text, to: &body)
        body.append(UInt8(ascii: "\n"))
        return json(status, body)
    }

    /// An error in the format of go-openapi, Alertmanager's API framework: `{"code":N,"message":"..."}`
    /// without a newline.
    static func framework(_ status: Int, code: Int? = nil, _ message: String) -> HTTPResponse {
        var body = Array("{\"code\":\(code ?? status),\"message\":".utf8)
        JSONWriter.string(message, to: &body)
        body.append(UInt8(ascii: "}"))
        return json(status, body)
    }

    /// The response to a schema violation.
    static func schema(_ fault: SchemaViolation) -> HTTPResponse {
        framework(422, code: fault.code, fault.text)
    }

    /// The maximum length of the text of a warning, in characters.
    private static let warningLength = 500

    /// Adds a `Warning` header, which clients can show or ignore. The body keeps the format that they expect.
    /// Source: RFC 7234 §5.5.
    static func warning(_ text: String, beside response: HTTPResponse) -> HTTPResponse {
        var response = response
        response.headers.add("Warning", "299 - " + Quote.quoteASCII(String(text.prefix(warningLength))))
        return response
    }

    /// A redirect. Only the response to a GET has a body, with an HTML link. Source: Go net/http Redirect.
    static func redirect(_ status: Int, to location: String, _ method: String) -> HTTPResponse {
        var response = empty(status)
        response.headers.add("Location", location)
        if method == "GET" || method == "HEAD" {
            response.headers.add("Content-Type", "text/html; charset=utf-8")
        }
        if method == "GET" {
            let text = "<a href=\"\(escapeHTML(location))\">\(reason(status))</a>.\n\n"
            response.body = .bytes(Array(text.utf8))
        }
        return response
    }

    private static func reason(_ status: Int) -> String {
        switch status {
        case 302: "Found"
        case 307: "Temporary Redirect"
        default: "Moved Permanently"
        }
    }

    static func escapeHTML(_ text: String) -> String { MarkupEscaper.html.escape(text) }
}
