import AMMessages
import AMNotify
import AMText

/// Services that reject what the real ones reject. A rule returns the reason why a request is rejected, or
/// nil if it is accepted.
enum StrictService {
    typealias Rule = @Sendable (OutgoingRequest) -> String?

    /// The responses of an integration's service: 400 with the reason if it rejects a request.
    static func service(to kind: String) -> Attempts.Service {
        let rule = rules[kind] ?? { _ in nil }
        let success = kind == "rocketchat" ? #"{"success":true}"# : kind == "telegram" ? #"{"ok":true}"# : ""
        return { request in
            if let reason = rule(request) { return Attempts.response(400, reason) }
            if kind == "slack" { return Attempts.response(200, "ok") }
            if kind == "jira" { return Attempts.response(200, jiraResponse(request)) }
            if kind == "wechat" { return Attempts.response(200, #"{"access_token":"t","errcode":0}"#) }
            return Attempts.response(200, success)
        }
    }

    static let rules: [String: Rule] = [
        "pagerduty": pagerDuty, "opsgenie": opsGenie, "victorops": victorOps, "pushover": pushover,
        "incidentio": { $0.body.count > 512 << 10 ? "too large" : nil }, "sns": sns, "telegram": telegram,
        "msteams": teams, "msteamsv2": teams,
        "mattermost": {
            isLong(json($0)["text"]?.string, 16_383) || $0.body.count > 300_000 ? "too long" : nil
        },
        "discord": discord, "rocketchat": rocketChat, "jira": jira,
        "wechat": { (json($0)["text"]?["content"]?.string ?? "").utf8.count > 2_048 ? "cut" : nil },
        "webex": { request in
            guard let text = json(request)["markdown"]?.string, !isBlank(text) else { return "no text" }
            return text.utf8.count > 7439 ? "too long" : nil
        },
    ]

    /// The first reason that applies.
    private static func first(_ reasons: [(Bool, String)]) -> String? { reasons.first { $0.0 }?.1 }

    static func json(_ request: OutgoingRequest) -> JSONValue {
        (try? JSONValue(parsing: request.body)) ?? .null
    }

    static func isBlank(_ text: String?) -> Bool {
        (text ?? "").unicodeScalars.allSatisfy(\.properties.isWhitespace)
    }

    private static func isLong(_ text: String?, _ limit: Int) -> Bool {
        (text ?? "").unicodeScalars.count > limit
    }

    /// For services that count UTF-16 code units.
    private static func isLongInUTF16(_ text: String?, _ limit: Int) -> Bool {
        (text ?? "").utf16.count > limit
    }

    // MARK: Pagers

    private static func pagerDuty(_ request: OutgoingRequest) -> String? {
        let payload = json(request)["payload"]
        let severity = payload?["severity"]?.string ?? ""
        return first([
            (request.body.count > 512_000, "too large"),
            (isBlank(json(request)["routing_key"]?.string), "no routing_key"),
            (isBlank(payload?["summary"]?.string) || isLong(payload?["summary"]?.string, 1024), "summary"),
            (isBlank(payload?["source"]?.string), "source"),
            (!["critical", "error", "warning", "info"].contains(severity), "severity"),
        ])
    }

    private static func opsGenie(_ request: OutgoingRequest) -> String? {
        guard request.url.hasSuffix("/v2/alerts") else { return nil }
        let body = json(request)
        let priority = body["priority"]?.string ?? "P3"
        let tags = (body["tags"]?.array ?? []).compactMap(\.string)
        let details = (body["details"]?.object ?? []).map { $0.0 + ($0.1.string ?? "") }.joined()
        return first([
            (isBlank(body["message"]?.string) || isLongInUTF16(body["message"]?.string, 130), "message"),
            (isLongInUTF16(body["description"]?.string, 15_000), "description"),
            (isLongInUTF16(body["source"]?.string, 100), "source"),
            (isLongInUTF16(body["entity"]?.string, 512), "entity"),
            (isLongInUTF16(body["note"]?.string, 25_000), "note"), (isLongInUTF16(details, 8_000), "details"),
            (!["P1", "P2", "P3", "P4", "P5"].contains(priority), "priority"),
            (tags.count > 20 || tags.contains { isLongInUTF16($0, 50) }, "tags"),
        ])
    }

    private static func victorOps(_ request: OutgoingRequest) -> String? {
        let type = json(request)["message_type"]?.string ?? ""
        return first([
            (!["CRITICAL", "WARNING", "INFO", "RECOVERY"].contains(type), "message_type"),
            (isBlank(json(request)["state_message"]?.string), "state_message"),
            (isLong(json(request)["state_message"]?.string, 20_480), "state_message"),
        ])
    }

    private static func pushover(_ request: OutgoingRequest) -> String? {
        let query = request.url.split(separator: "?", maxSplits: 1).last ?? ""
        let all = Dictionary(URLQuery.parse(String(query)).parameters) { $1 }
        let isKey = { (key: String) in
            let text = all[key] ?? ""
            return !text.isEmpty && text.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F }
        }
        let isEmergency = all["priority"] == "2"
        return first([
            (!isKey("token"), "application token is invalid"), (!isKey("user"), "user identifier is invalid"),
            (isBlank(all["message"]) || isLong(all["message"], 1024), "message cannot be blank"),
            (isLong(all["title"], 250), "title"), (isLong(all["url"], 512), "url"),
            (isLong(all["url_title"], 100), "url_title"),
            (!["-2", "-1", "0", "1", "2", ""].contains(all["priority"] ?? ""), "priority is invalid"),
            (isEmergency && (Int(all["retry"] ?? "") ?? 0) < 30, "retry must be at least 30 seconds"),
            (isEmergency && (Int(all["expire"] ?? "") ?? .max) > 10_800, "expire is too long"),
        ])
    }

    // MARK: Amazon

    private static func sns(_ request: OutgoingRequest) -> String? {
        let form = Dictionary(URLQuery.parse(request.text).parameters) { $1 }
        let attributes = form.filter { $0.key.hasPrefix("MessageAttributes.") }
        let size = (form["Message"] ?? "").utf8.count + attributes.values.reduce(0) { $0 + $1.utf8.count }
        let subject = form["Subject"] ?? "subject"
        let isPrintable = subject.unicodeScalars.allSatisfy { $0.value >= 0x20 && $0.value != 0x7F }
        let reason = first([
            (isBlank(form["Message"]), "Empty message"), (size > 262_144, "Message too long"),
            (attributes.values.contains(""), "Invalid parameter: MessageAttributes"),
            (isBlank(subject) || subject.utf16.count >= 100 || !isPrintable, "Invalid parameter: Subject"),
        ])
        return reason.map { "<ErrorResponse><Error><Message>\($0)</Message></Error></ErrorResponse>" }
    }

    // MARK: Chats

    private static func discord(_ request: OutgoingRequest) -> String? {
        let embed = json(request)["embeds"]?[0]
        return first([
            (isLong(json(request)["content"]?.string, 2_000), "content"),
            (isLong(embed?["title"]?.string, 256), "title"),
            (isLong(embed?["description"]?.string, 4_096), "description"),
            (request.body.count > 10_000, "Internal Server Error"),
        ])
    }

    private static func rocketChat(_ request: OutgoingRequest) -> String? {
        let texts = [json(request)["text"]?.string, json(request)["attachments"]?[0]?["text"]?.string]
        return texts.contains { isLongInUTF16($0, 5_000) }
            ? #"{"success":false,"error":"error-message-size-exceeded"}"# : nil
    }

    private static func telegram(_ request: OutgoingRequest) -> String? {
        let text = json(request)["text"]?.string
        let isV2 = json(request)["parse_mode"]?.string == "MarkdownV2"
        let bare = (text ?? "").replacing("\\\\", with: "").split(
            separator: "\\", omittingEmptySubsequences: false)
        let reserved = bare.enumerated().contains { index, part in
            part.dropFirst(index > 0 ? 1 : 0).contains { "[]()~`>#+-=|{}.!".contains($0) }
        }
        let isHTML = json(request)["parse_mode"]?.string == "HTML"
        return first([
            (isV2 && reserved, #"{"ok":false,"error_code":400,"description":"Bad Request: can't parse"}"#),
            (isBlank(text), #"{"ok":false,"error_code":400,"description":"Bad Request: text is empty"}"#),
            (
                isLongInUTF16(isHTML ? withoutTags(text ?? "") : text, 4096),
                #"{"ok":false,"error_code":400,"description":"Bad Request: message is too long"}"#
            ),
        ])
    }

    /// The text of HTML, whose length Telegram limits.
    private static func withoutTags(_ html: String) -> String {
        let pieces = html.split(separator: "<", omittingEmptySubsequences: false)
        let text = pieces.dropFirst().reduce(String(pieces[0])) { text, piece in
            text + (piece.split(separator: ">", maxSplits: 1, omittingEmptySubsequences: false).last ?? "")
        }
        return text.replacing("&amp;", with: "&").replacing("&lt;", with: "<").replacing("&gt;", with: ">")
    }

    private static func teams(_ request: OutgoingRequest) -> String? {
        first([
            (request.body.count > 28 * 1024, "Request Entity Too Large"),
            (json(request).object == nil, "Bad payload"),
        ])
    }

    // MARK: Jira

    private static func jira(_ request: OutgoingRequest) -> String? {
        guard request.method != "GET", !request.url.hasSuffix("/search"),
            !request.url.hasSuffix("/transitions"), let fields = json(request)["fields"]
        else { return nil }
        let summary = fields["summary"]?.string ?? "s"
        let isDocument = fields["description"].map { $0["type"]?.string == "doc" } ?? true
        let isText = fields["description"].map { $0.string != nil } ?? true
        var document: [UInt8] = []
        if isDocument { fields["description"]?.append(to: &document) }
        let labels = (fields["labels"]?.array ?? []).compactMap(\.string)
        return first([
            (
                isBlank(summary) || isLongInUTF16(summary, 255) || summary.contains(where: \.isNewline),
                "summary"
            ),
            (
                request.url.contains("/api/3/") ? !isDocument : !isText,
                "Operation value must be an Atlassian Document"
            ),
            (isLongInUTF16(fields["description"]?.string, 32_767), "The entered text is too long"),
            (isLongInUTF16(String(decoding: document, as: UTF8.self), 32_767), "CONTENT_LIMIT_EXCEEDED"),
            (labels.contains { $0.contains(" ") }, "The label can't contain spaces"),
        ])
    }

    private static func jiraResponse(_ request: OutgoingRequest) -> String {
        request.url.hasSuffix("/search") ? #"{"issues":[]}"# : #"{"id":"1","key":"P-1"}"#
    }
}
