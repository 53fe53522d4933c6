internal import AMConfig
internal import AMText

/// Finds the parts of a secret URL that a service may echo, so that they can be redacted.
///
/// | part | redacted |
/// | --- | --- |
/// | the path, with and without the query | unless it has only common words |
/// | a common word, such as `alerts` | no |
/// | the last path segment, and any part that is not all lowercase letters | everywhere |
/// | any other word | only after `/` or `=`, so that a sentence may still use it |
enum SecretURL {
    /// Common path segments that are not secret and also appear in error messages.
    private static let commonWords: Set<String> = [
        "alert", "alerting", "alertmanager", "alerts", "api", "callback", "channel", "channels", "connect",
        "connection", "create", "critical", "default", "endpoint", "error", "errors", "event", "events",
        "failed", "failure", "firing", "gateway", "hook", "hooks", "incident", "incidents", "incoming",
        "integration", "integrations", "internal", "invalid", "invoke", "message", "messages", "missing",
        "monitoring", "notification", "notifications", "notify", "prometheus", "receive", "receiver",
        "refused", "request", "resolved", "response", "send", "server", "service", "services", "status",
        "timeout", "trigger", "triggers", "unavailable", "unknown", "v1", "v2", "warning", "webhook",
        "webhooks", "workflows",
    ]

    /// Returns the strings to redact.
    static func traces(of address: String) -> [String] {
        guard let url = try? GoURL(parsing: address) else { return [] }
        let segments = url.escapedPath.split(separator: "/").map(String.init)
        var texts: [String] = []
        if !segments.allSatisfy(commonWords.contains) { texts += [url.escapedPath, url.path] }
        if !url.rawQuery.isEmpty { texts.append(url.requestTarget) }
        for (index, segment) in segments.enumerated() {
            let decoded = URLEscape.decodePathSegment(segment) ?? segment
            texts += forms(segment, decoded, after: index == segments.count - 1 ? "" : "/")
        }
        for parameter in url.rawQuery.split(separator: "&") {
            // A parameter without a value may be the token itself.
            let equals = parameter.firstIndex(of: "=")
            let value = String(equals.map { parameter[$0...].dropFirst() } ?? parameter)
            let decoded = URLEscape.decodePathSegment(value.replacing("+", with: " ")) ?? value
            texts += forms(value, decoded, after: equals == nil ? "" : "=")
        }
        return texts.filter { $0.utf8.count >= Secret.minRedactedLength }
    }

    /// Returns the forms in which a service may echo a part of a URL: as sent, decoded, and escaped as
    /// JavaScript or PHP would.
    /// - Parameter mark: If the part is a plain lowercase word, it is redacted only after this prefix.
    private static func forms(_ sent: String, _ decoded: String, after mark: String) -> [String] {
        guard sent.utf8.count >= Secret.minRedactedLength, !commonWords.contains(sent) else { return [] }
        if sent.utf8.allSatisfy({ (UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0) }) {
            return [mark + sent]
        }
        let forJavaScript = URLEscape.queryComponent(decoded).replacing("+", with: "%20")
        let forPHP = decoded.replacing("/", with: "\\/")
        return [sent, decoded, forJavaScript, forPHP]
    }
}
