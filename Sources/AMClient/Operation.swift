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

    /// Converts an error response into an error in the format of Alertmanager's client.
    func responseError(status: Int, body: [UInt8]) -> ClientError {
        // A body that is not a JSON string is used as it is.
        let reason = (try? JSONValue(parsing: body))?.string
        let message = reason ?? GoUTF8.string(body)
        guard documented.contains(status) else {
            // For 401 and 403 the message is shown, because AMServer names the missing right in it.
            let shown = [401, 403].contains(status) ? reason : nil
            return ClientError(
                .refused(status: status), message,
                description: "[\(method) \(path)] \(name) (status \(status)): \(shown ?? "{}")")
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
