import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// A whole request of each integration that Alertmanager lacks, and of which `Tests/Vectors` therefore has no
/// capture. The requests are written from the services' documents. The signatures were computed with Python.
@Suite struct OwnRequestTests {
    struct Row: Sendable, CustomTestStringConvertible {
        let kind: String
        let settings: String
        /// The method and the URL, in which `UUID` stands for the idempotency key.
        let target: String
        var authorization = HTTPClientOptions.Authorization.none
        /// JSON in any order, or the fields of a form with one on each line.
        let body: String

        var testDescription: String { "\(kind): \(settings)" }
    }

    private static let texts = "title: Disk, message: It is full."
    private static let twilio =
        "account_sid: AC1, auth_token: token, from: '+12125550100', to: '+12125550101', message: It is full."

    private static let rows = [
        // "Custom bot sends group messages". `sign` is the HMAC of "TIMESTAMP\nSECRET" with the secret as key.
        Row(
            kind: "dingtalk",
            settings: """
                \(texts), webhook_url: 'https://far/robot/send?access_token=token', secret: SECexample,
                mentions: '13800000000, user1, all'
                """,
            target: """
                POST https://far/robot/send?access_token=token&timestamp=1800000000000\
                &sign=CaXFcqLUpCdqCv%2Bt7WpWuXHD%2FrCMHDIJqDgbZy0AivY%3D
                """,
            body: #"""
                {"msgtype": "markdown",
                 "markdown": {"title": "Disk", "text": "**Disk**\n\nIt is full.\n\n@13800000000 @user1"},
                 "at": {"atMobiles": ["13800000000"], "atUserIds": ["user1"], "isAtAll": true}}
                """#),
        // "Custom bot usage guide". `sign` is the HMAC of nothing with "TIMESTAMP\nSECRET" as key.
        Row(
            kind: "feishu",
            settings:
                "\(texts), webhook_url: 'https://far/hook/token', secret: example, mentions: 'ou_1, all'",
            target: "POST https://far/hook/token",
            body: #"""
                {"timestamp": "1800000000", "sign": "Dw708IXgLBKDPLciTk3AKMWbZ/m5IiPlIa2Oy5d2MC4=",
                 "msg_type": "interactive",
                 "card": {"schema": "2.0",
                          "header": {"title": {"tag": "plain_text", "content": "Disk"}, "template": "red"},
                          "body": {"elements": [
                            {"tag": "markdown", "content": "It is full.\n\n<at id=ou_1></at> <at id=all></at>"}]}}}
                """#),
        // spaces.messages.create. The thread's key is the SHA-256 of the group key.
        Row(
            kind: "googlechat",
            settings: """
                \(texts), webhook_url: 'https://far/v1/spaces/A/messages?key=k&token=t', threading: true,
                mentions: '123, all'
                """,
            target: """
                POST https://far/v1/spaces/A/messages?key=k&token=t&requestId=UUID\
                &messageReplyOption=REPLY_MESSAGE_FALLBACK_TO_NEW_THREAD
                """,
            body: #"""
                {"text": "*Disk*\n\nIt is full.\n\n<users/123> <users/all>",
                 "thread": {"threadKey": "ad4b39d3af6c5f089ddb8504a474cd124febe3ef322f263d58074fb0c51dc572"}}
                """#),
        // Client-server API, "Sending events to a room" and "User and room mentions".
        Row(
            kind: "matrix",
            settings: """
                \(texts), homeserver_url: 'https://far', room_id: '!r:far', access_token: token,
                html: '<b>Disk</b>', mentions: '@duty:far, all'
                """,
            target: "PUT https://far/_matrix/client/v3/rooms/%21r%3Afar/send/m.room.message/UUID",
            authorization: .credentials(type: "Bearer", .inline("token")),
            body: #"""
                {"msgtype": "m.text", "body": "Disk\n\nIt is full.\n\n@duty:far @room",
                 "format": "org.matrix.custom.html", "formatted_body": "<b>Disk</b>",
                 "m.mentions": {"user_ids": ["@duty:far"], "room": true}}
                """#),
        // "Publish as JSON" and "Send HTTP request".
        Row(
            kind: "ntfy",
            settings: """
                \(texts), server_url: 'https://far/', topic: alerts, tags: 'warning, disk',
                click_url: 'https://am/#/alerts', ack_button: true, ack_duration: 2h
                """,
            target: "POST https://far/",
            body: """
                {"topic": "alerts", "title": "Disk", "message": "It is full.", "priority": 4,
                 "tags": ["warning", "disk"], "click": "https://am/#/alerts",
                 "actions": [{"action": "http", "label": "Acknowledge for 2h", "url": "http://am/ack/TOKEN",
                              "method": "POST", "body": "duration=2h", "clear": true,
                              "headers": {"Content-Type": "application/x-www-form-urlencoded"}}]}
                """),
        // "Create a Message resource".
        Row(
            kind: "twilio", settings: twilio,
            target: "POST https://api.twilio.com/2010-04-01/Accounts/AC1/Messages.json",
            authorization: .basic(username: .inline("AC1"), password: .inline("token")),
            body: "To=+12125550101\nFrom=+12125550100\nBody=It is full.\nValidityPeriod=600"),
        // "Create a Call resource", and TwiML's Gather and Say.
        Row(
            kind: "twilio",
            settings:
                "\(twilio), api_key_sid: SK1, call: true, ack_button: true, language: en-GB, voice: man",
            target: "POST https://api.twilio.com/2010-04-01/Accounts/AC1/Calls.json",
            authorization: .basic(username: .inline("SK1"), password: .inline("token")),
            body: """
                To=+12125550101
                From=+12125550100
                Twiml=<?xml version="1.0" encoding="UTF-8"?><Response>\
                <Gather action="http://am/ack/TOKEN/call" numDigits="1">\
                <Say language="en-GB" loop="3" voice="man">It is full. Press 1 to acknowledge.</Say>\
                </Gather></Response>
                """),
        // "Group robot configuration". Markdown has its mentions in the content, and text in lists.
        Row(
            kind: "wecom", settings: "\(texts), webhook_url: 'https://far/send?key=k', mentions: user1",
            target: "POST https://far/send?key=k",
            body: #"{"msgtype": "markdown", "markdown": {"content": "**Disk**\n\nIt is full.\n\n<@user1>"}}"#),
        Row(
            kind: "wecom",
            settings: """
                \(texts), webhook_url: 'https://far/send?key=k', message_type: text,
                mentions: '13800000000, user1, all'
                """,
            target: "POST https://far/send?key=k",
            body: #"""
                {"msgtype": "text",
                 "text": {"content": "Disk\n\nIt is full.", "mentioned_list": ["user1", "@all"],
                          "mentioned_mobile_list": ["13800000000"]}}
                """#),
    ]

    private static func sorted(_ json: JSONValue) -> JSONValue {
        if let elements = json.array { return .array(elements.map(sorted)) }
        guard let members = json.object else { return json }
        return .object(members.sorted { $0.0 < $1.0 }.map { ($0.0, sorted($0.1)) })
    }

    @Test(arguments: rows) func `the request is the one that the service documents`(row: Row) async throws {
        let attempt = try await OneAttempt(
            row.kind, "{\(row.settings)}",
            change: { ($0.ackToken, $0.ackURL) = ("TOKEN", "http://am/ack/TOKEN") },
            service: OneAttempt.responding(200, #"{"errcode":0,"code":0,"id":"1","event_id":"1","sid":"1"}"#))
        #expect(attempt.outcome == "delivered" && attempt.logged == [] && attempt.sent.count == 1)
        let request = try #require(attempt.sent.first)
        let url = request.url.replacing(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/, with: "UUID")
        #expect("\(request.method) \(url)" == row.target)
        #expect(request.options.authorization == row.authorization)
        let isJSON = row.body.hasPrefix("{")
        let type = isJSON ? "application/json" : "application/x-www-form-urlencoded"
        #expect(
            request.headers.all.map { "\($0.name): \($0.value)" } == [
                "User-Agent: AM/1", "Content-Type: \(type)",
            ])
        if isJSON {
            let expected = try JSONValue(parsing: Array(row.body.utf8))
            #expect(Self.sorted(StrictService.json(request)) == Self.sorted(expected), "\(request.text)")
        } else {
            #expect(
                URLQuery.parse(request.text).parameters.map { "\($0)=\($1)" }.joined(separator: "\n")
                    == row.body)
        }
    }

    @Test func `each integration that Alertmanager lacks has a request`() {
        let catalogue = IntegrationCatalogue.known
        #expect(Set(catalogue.names).subtracting(catalogue.compatibleNames) == Set(Self.rows.map(\.kind)))
    }
}
