internal import AMConfig
internal import AMText

/// Finds what a service may repeat of a URL that is a secret as a whole.
///
/// | part | hidden |
/// | --- | --- |
/// | the path, with and without the query | unless it has only usual words |
/// | a usual word, such as `alerts` | no |
/// | the last segment of the path; any part with other characters than small letters | everywhere |
/// | another word | after `/` or `=`, so that a sentence may still use it |
enum SecretURL {
    /// Words of paths that are no secret, and that errors use too.
    private static let usualWords: Set<String> = [
        "alert", "alerting", "alertmanager", "alerts", "api", "callback", "channel", "channels", "connect",
        "connection", "create", "critical", "default", "endpoint", "error", "errors", "event", "events",
        "failed", "failure", "firing", "gateway", "hook", "hooks", "incident", "incidents", "incoming",
        "integration", "integrations", "internal", "invalid", "invoke", "message", "messages", "missing",
        "monitoring", "notification", "notifications", "notify", "prometheus", "receive", "receiver",
        "refused", "request", "resolved", "response", "send", "server", "service", "services", "status",
        "timeout", "trigger", "triggers", "unavailable", "unknown", "v1", "v2", "warning", "webhook",
        "webhooks", "workflows",
    ]

    /// The texts to hide.
    static func traces(of address: String) -> [String] {
        guard let url = try? GoURL(parsing: address) else { return [] }
        let segments = url.escapedPath.split(separator: "/").map(String.init)
        var texts: [String] = []
        if !segments.allSatisfy(usualWords.contains) { texts += [url.escapedPath, url.path] }
        if !url.rawQuery.isEmpty { texts.append(url.requestTarget) }
        for (place, segment) in segments.enumerated() {
            let decoded = URLEscape.decodePathSegment(segment) ?? segment
            texts += forms(segment, decoded, after: place == segments.count - 1 ? "" : "/")
        }
        for parameter in url.rawQuery.split(separator: "&") {
            // A parameter without a value may be the token itself.
            let equals = parameter.firstIndex(of: "=")
            let value = String(equals.map { parameter[$0...].dropFirst() } ?? parameter)
            let decoded = URLEscape.decodePathSegment(value.replacing("+", with: " ")) ?? value
            texts += forms(value, decoded, after: equals == nil ? "" : "=")
        }
        return texts.filter { $0.utf8.count >= Secret.shortestHidden }
    }

    /// A part as it was sent, decoded, and escaped again in the ways that `SecretRedactor` does not know.
    /// - Parameter mark: What must stand before the part if it is a word.
    private static func forms(_ sent: String, _ decoded: String, after mark: String) -> [String] {
        guard sent.utf8.count >= Secret.shortestHidden, !usualWords.contains(sent) else { return [] }
        if sent.utf8.allSatisfy({ (UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0) }) {
            return [mark + sent]
        }
        let forJavaScript = URLEscape.queryComponent(decoded).replacing("+", with: "%20")
        let forPHP = decoded.replacing("/", with: "\\/")
        return [sent, decoded, forJavaScript, forPHP]
    }
}
