import AMMessages
import AMText
import Testing

/// A field, link or responder that a service would reject must not lose the whole notification.
@Suite struct IncompleteItemTests {
    private static let missing = "'{{ .CommonLabels.instance }}'"

    private static func rocketchat(_ keys: String) async throws -> (attachment: JSONValue, logged: [String]) {
        let end = try await OneAttempt(
            "rocketchat", "{api_url: 'http://h', token: t, token_id: i, \(keys)}",
            service: OneAttempt.responding(200, #"{"success":true}"#))
        #expect(end.outcome == "delivered")
        let body = try JSONValue(parsing: try #require(end.sent.first).body)
        return (try #require(body["attachments"]?.array?.first), end.logged)
    }

    @Test(arguments: [missing, "''", #"'{{ template "undefined" . }}'"#])
    func `each field for Rocket Chat has a title and a value`(empty: String) async throws {
        let fields = "{title: A, value: \(empty)}, {title: \(empty), value: b}, {}, {title: C, value: '0'}"
        let sent = try await Self.rocketchat("fields: [\(fields)]").attachment["fields"]?.array ?? []
        #expect(sent.map { $0["title"]?.string } == ["-", "C"])
        #expect(sent.map { $0["value"]?.string } == ["b", "0"])
    }

    @Test(arguments: [
        ("https://wiki/a", true), ("HTTP://wiki", true), ("data:image/png;base64,AA", true),
        ("/file-upload/a", true), ("/graph?g0.expr=up", false), ("wiki/disk", false), ("ssh://db1", false),
    ])
    func `only links that Rocket Chat accepts are sent`(url: String, isSent: Bool) async throws {
        let keys = ["title_link", "image_url", "thumb_url"]
        let (attachment, logged) = try await Self.rocketchat(
            keys.map { "\($0): '\(url)', " }.joined() + "actions: [{text: Open, url: '\(url)'}]")
        let button = try #require(attachment["actions"]?.array?.first)
        let links: [JSONValue?] = keys.map { attachment[$0] } + [button["url"]]
        #expect(links.compactMap { $0?.string } == Array(repeating: url, count: isSent ? 4 : 0))
        #expect(logged.count == (isSent ? 0 : 4))
    }

    @Test(arguments: ["id", "name", "username"])
    func `a responder that names nobody is not sent to OpsGenie`(key: String) async throws {
        let responders = "{\(key): \(Self.missing), type: user}, {\(key): on-call, type: user}"
        let end = try await OneAttempt(
            "opsgenie", "{api_url: 'http://h/', api_key: k, responders: [\(responders)]}",
            service: OneAttempt.responding(202))
        let body = try #require(end.sent.first).text
        #expect(body.contains(#""responders":[{"\#(key)":"on-call","type":"user"}]"#))
    }
}
