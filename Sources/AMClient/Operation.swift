import AMMessages
import AMText

/// One endpoint of the API, with the names and statuses that its error messages are built from.
/// Source: api/v2/openapi.yaml.
struct Operation {
    let method: String
    /// Starts with a slash; parameters are in braces.
    let path: String
    let name: String
    /// The error statuses that the API documents.
    let documented: [Int]
    /// Those documented statuses whose responses have no message.
    var statusesWithoutMessage: [Int] = []
    /// Whether only AMServer has the operation. Its path is then relative to the server's root.
    var isOwn = false
    var headers: [(name: String, value: String)] = []
    /// Whether a GET has the same effect, which the server confirms with status 204.
    var acceptsGET: Bool = false

    static let status = Operation(method: "GET", path: "/status", name: "getStatus", documented: [])
    static let receivers = Operation(
        method: "GET", path: "/receivers", name: "getReceivers", documented: [])
    static let alerts = Operation(
        method: "GET", path: "/alerts", name: "getAlerts", documented: [400, 500])
    static let postAlerts = Operation(
        method: "POST", path: "/alerts", name: "postAlerts", documented: [400, 500])
    static let groups = Operation(
        method: "GET", path: "/alerts/groups", name: "getAlertGroups", documented: [400, 500])
    static let silences = Operation(
        method: "GET", path: "/silences", name: "getSilences", documented: [400, 500],
        headers: [("AMServer-Overrides", "include")])
    static let postSilence = Operation(
        method: "POST", path: "/silences", name: "postSilences", documented: [400, 404])
    static let silence = Operation(
        method: "GET", path: "/silence/{silenceID}", name: "getSilence", documented: [404, 500],
        statusesWithoutMessage: [404])
    static let expire = Operation(
        method: "DELETE", path: "/silence/{silenceID}", name: "deleteSilence", documented: [404, 500],
        statusesWithoutMessage: [404])

    static let onCall = Operation(
        method: "GET", path: "/api/amserver/v1/oncall", name: "getOnCall", documented: [400], isOwn: true)
    static let calendarURL = Operation(
        method: "GET", path: "/api/amserver/v1/oncall/calendar-url", name: "getCalendarURL",
        documented: [400, 404], isOwn: true)
    static let explain = Operation(
        method: "GET", path: "/api/amserver/v1/explain", name: "explain", documented: [400], isOwn: true)

    /// Throws unless the response shows that the server has carried out the operation.
    /// - Parameter base: The URL of the API, for error messages.
    func check(_ response: IncomingResponse, from base: String) throws(ClientError) {
        let isSuccess: Bool = (200...299).contains(response.status)
        // After a 301, 302 or 303, the response is that of a GET, which lists alerts or shows a sign-in page.
        if let url = response.urlOfGET, !acceptsGET || isSuccess && response.status != 204 {
            let message: String =
                "a redirect to \(url) turned the \(method) into a GET: use the server's new URL, or sign in"
            throw ClientError(.setup, message, description: "[\(method) \(path)] \(name): \(message)")
        }
        guard isSuccess else {
            let json: JSONValue? = try? JSONValue(parsing: response.body)
            var error: ClientError = responseError(status: response.status, body: response.body, json)
            // AMServer's own endpoints explain a 404 in a JSON string. Routers and proxies send other bodies.
            let isUnexplained: Bool = response.status == 404 && json?.string == nil
            error.isMissingRoute = isOwn && (isUnexplained || response.status == 405)
            throw error
        }
        if let failure = response.bodyFailure { throw ClientError(failure) }
        if Self.isHTML(response.body) {
            throw ClientError(
                .notUnderstood, "the server at \(base) returned text/html, not JSON: is this an Alertmanager?"
            )
        }
    }

    private static func isHTML(_ body: [UInt8]) -> Bool { body.first { $0 > 0x20 } == UInt8(ascii: "<") }

    /// The start of the first line of a proxy's response, or nil if it is empty or a web page.
    private static func excerpt(of body: [UInt8]) -> String? {
        let line: ArraySlice<UInt8> = body.drop { $0 <= 0x20 }.prefix(200).prefix { $0 >= 0x20 }
        return line.isEmpty || isHTML(body) ? nil : String(decoding: line, as: UTF8.self)
    }

    /// Converts an error response into an error in the format of Alertmanager's client.
    private func responseError(status: Int, body: [UInt8], _ json: JSONValue?) -> ClientError {
        // The server sends a JSON string or an object with a message. Any other body is used as it is.
        let reason: String? = json?.string ?? json?["message"]?.string
        let message = reason ?? GoUTF8.string(body)
        guard documented.contains(status) else {
            let shown: String = reason ?? Self.excerpt(of: body) ?? "{}"
            return ClientError(
                .refused(status: status), message,
                description: "[\(method) \(path)] \(name) (status \(status)): \(shown)")
        }
        let suffix =
            switch status {
            case 400: "BadRequest"
            case 404: "NotFound"
            default: "InternalServerError"
            }
        let head = "[\(method) \(path)][\(status)] \(name)\(suffix)"
        if statusesWithoutMessage.contains(status) {
            return ClientError(.refused(status: status), "", description: head)
        }
        var quoted: [UInt8] = []
        JSONWriter.string(message, to: &quoted)
        return ClientError(
            .refused(status: status), message,
            description: head + " " + String(decoding: quoted, as: UTF8.self))
    }
}
