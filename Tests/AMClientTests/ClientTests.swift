import AMMessages
import AMText
import Synchronization
import Testing

@testable import AMClient

/// A server with fixed responses by method and path, which records the requests.
final class FakeServer: Sendable {
    struct Response: Sendable {
        var status = 200
        var body: String
    }

    private let responses: [String: Response]
    private let received = Mutex<[OutgoingRequest]>([])

    init(_ responses: [String: Response]) { self.responses = responses }

    /// The requests so far.
    var requests: [OutgoingRequest] { received.withLock { $0 } }

    func client(_ url: String = "http://host:1/pre/", options: ClientOptions = ClientOptions())
        throws -> AlertmanagerClient
    {
        try AlertmanagerClient(url, options: options, timeout: { 1000 }) { [self] request in
            received.withLock { $0.append(request) }
            let path = request.url.split(separator: "?")[0]
            let response = responses["\(request.method) \(path)"] ?? Response(status: 404, body: "\"nobody\"")
            return .success(IncomingResponse(status: response.status, body: Array(response.body.utf8)))
        }
    }
}

@Suite struct ClientTests {
    private static let api = "http://host:1/pre/api/v2"

    @Test func `alerts are requested and read`() async throws {
        let server = FakeServer([
            "GET \(Self.api)/alerts": .init(
                body: """
                    [{"annotations":{"b":"<x>","a":"1"},"endsAt":"2099-01-01T00:00:00.000+02:00",\
                    "fingerprint":"f8733fbbbed07019","receivers":[{"name":"r"},{"name":"s"}],\
                    "startsAt":"2026-01-01T00:00:00.000Z","status":{"inhibitedBy":[],"mutedBy":["m"],\
                    "silencedBy":["i"],"state":"suppressed"},"updatedAt":"2026-11-21T16:24:31.946Z",\
                    "generatorURL":"http://g","labels":{"alertname":"foo","a":"b"}}]
                    """)
        ])
        var query = AlertQuery()
        query.filters = ["a=\"b\"", "c!=d e"]
        query.receiver = "r|s"
        query.showsInhibited = false
        let alerts = try await server.client().alerts(query)
        var json: [UInt8] = []
        alerts.first?.json.append(to: &json)
        let got: [String] = [
            server.requests.map(\.url).joined(), server.requests.first?.headers["Accept"] ?? "",
            alerts.first?.labels["alertname"] ?? "", alerts.first?.receivers.joined(separator: ",") ?? "",
            alerts.first?.endsAt.description ?? "", String(decoding: json, as: UTF8.self),
        ]
        #expect(
            got == [
                "\(Self.api)/alerts?active=true&filter=a%3D%22b%22&filter=c%21%3Dd+e&inhibited=false"
                    + "&receiver=r%7Cs&silenced=true&unprocessed=true",
                "application/json", "foo", "r,s", "2099-01-01T00:00:00.000+02:00",
                """
                {"annotations":{"a":"1","b":"\\u003cx\\u003e"},"endsAt":"2099-01-01T00:00:00.000+02:00",\
                "fingerprint":"f8733fbbbed07019","receivers":[{"name":"r"},{"name":"s"}],\
                "startsAt":"2026-01-01T00:00:00.000Z","status":{"inhibitedBy":[],"mutedBy":["m"],\
                "silencedBy":["i"],"state":"suppressed"},"updatedAt":"2026-11-21T16:24:31.946Z",\
                "generatorURL":"http://g","labels":{"a":"b","alertname":"foo"}}
                """,
            ])
    }

    @Test func `a selector in braces becomes one parameter for each matcher`() async throws {
        let cases: [(String, [String])] = [
            (#"{a="b"}"#, [#"a="b""#]), (#" {a="b",c=~"d,}\"e",} "#, [#"a="b""#, #"c=~"d,}\"e""#]),
            (#"{a="b\\",c="d"}"#, [#"a="b\\""#, #"c="d""#]), (#"a="{b,c}""#, [#"a="{b,c}""#]),
            // The server reports the error in these.
            ("{}", ["{}"]), ("{ , }", ["{ , }"]), (#"{a="b,c}"#, [#"{a="b,c}"#]), ("{a=b", ["{a=b"]),
            ("", [""]),
        ]
        let got = cases.map { FilterList.parameters([$0.0]) }
        #expect(got.map { $0.map(\.1) } == cases.map(\.1) && got.joined().allSatisfy { $0.0 == "filter" })
        let server = FakeServer(["GET \(Self.api)/silences": .init(body: "[]")])
        _ = try await server.client().silences(filters: [#"{a="b",c="d"}"#])
        #expect(server.requests.map(\.url) == ["\(Self.api)/silences?filter=a%3D%22b%22&filter=c%3D%22d%22"])
    }

    @Test func `error responses have the text of Alertmanager's client`() async throws {
        let table:
            [(
                status: Int, body: String, ask: @Sendable (AlertmanagerClient) async throws -> Void,
                text: String
            )] = [
                (
                    400, "\"bad \\\"x\\\" & y\"", { _ = try await $0.alerts() },
                    "[GET /alerts][400] getAlertsBadRequest \"bad \\\"x\\\" \\u0026 y\""
                ),
                (401, "no", { _ = try await $0.alerts() }, "[GET /alerts] getAlerts (status 401): no"),
                (
                    422, #"{"code":601,"message":"no uuid"}"#, { try await $0.expire("a b/c") },
                    "[DELETE /silence/{silenceID}] deleteSilence (status 422): no uuid"
                ),
                (503, #""full""#, { try await $0.post([]) }, "[POST /alerts] postAlerts (status 503): full"),
                (
                    503, "\nbusy\r\nnow", { try await $0.post([]) },
                    "[POST /alerts] postAlerts (status 503): busy"
                ),
                (503, "", { try await $0.post([]) }, "[POST /alerts] postAlerts (status 503): {}"),
                (
                    200, "<html>Sign in", { try await $0.post([]) },
                    "the server at http://host:1/api/v2 returned text/html, not JSON: is this an Alertmanager?"
                ),
                (
                    404, "", { _ = try await $0.silence("x") },
                    "[GET /silence/{silenceID}][404] getSilenceNotFound"
                ),
                (
                    500, "\"full\"", { _ = try await $0.silences() },
                    "[GET /silences][500] getSilencesInternalServerError \"full\""
                ),
                (502, "<html>", { _ = try await $0.status() }, "[GET /status] getStatus (status 502): {}"),
                (
                    200, "<html>", { _ = try await $0.status() },
                    "the server at http://host:1/api/v2 returned text/html, not JSON: "
                        + "is this an Alertmanager?"
                ),
                (200, "[1]", { _ = try await $0.silences() }, "the response is not a valid object"),
                (
                    200, "{\"uptime\":3}", { _ = try await $0.status() },
                    "uptime in the response is not a valid string"
                ),
            ]
        var got: [String] = []
        for row in table {
            let client = try AlertmanagerClient("host:1", options: ClientOptions(), timeout: { 1 }) { _ in
                .success(IncomingResponse(status: row.status, body: Array(row.body.utf8)))
            }
            do {
                try await row.ask(client)
                got.append("nothing was thrown")
            } catch {
                got.append("\(error)")
            }
        }
        #expect(got == table.map(\.text))
    }

    @Test func `missing parts of a server's URL have defaults`() throws {
        let table = [
            ("http://h:9/a/b//", "http://h:9/a/b/api/v2"), ("127.0.0.1:9093", "http://127.0.0.1:9093/api/v2"),
            ("localhost:9093/x", "http://localhost:9093/x/api/v2"),
            ("/p", "http://localhost:9093/p/api/v2"), ("https://u:p%40@h", "https://h/api/v2"),
            ("http://[::1]:9093/?q=1", "http://[::1]:9093/api/v2"), ("h", "http://h/api/v2"),
        ]
        let got = try table.map { ($0.0, try APIAddress($0.0).text) }
        #expect(got.map(\.1) == table.map(\.1))
        #expect(try APIAddress("https://u:p%40@h").user?.password == "p@")
    }

    @Test func `silences are created, changed and expired`() async throws {
        let server = FakeServer([
            "POST \(Self.api)/silences": .init(body: "{\"silenceID\":\"new\"}"),
            "DELETE \(Self.api)/silence/a%20b": .init(body: ""),
            "GET \(Self.api)/silence/x": .init(
                body: """
                    {"id":"x","status":{"state":"active"},"updatedAt":"2026-01-01T00:00:00.000Z",\
                    "annotations":{"k":"v"},"comment":"c","createdBy":"on-call",\
                    "endsAt":"2026-01-02T00:00:00.000Z","matchers":[{"isRegex":true,"name":"n","value":"v"}],\
                    "startsAt":"2026-01-01T00:00:00.000Z"}
                    """),
        ])
        let client = try server.client()
        let silence = try await client.silence("x")
        let id = try await client.post(silence.content)
        try await client.expire("a b")
        let posted = server.requests.last { $0.method == "POST" }.map {
            String(decoding: $0.body, as: UTF8.self)
        }
        let got: [String?] = [id, silence.state, posted]
        #expect(
            got == [
                "new", "active",
                """
                {"id":"x","annotations":{"k":"v"},"comment":"c","createdBy":"on-call",\
                "endsAt":"2026-01-02T00:00:00.000Z","matchers":[{"isEqual":true,"isRegex":true,"name":"n",\
                "value":"v"}],"startsAt":"2026-01-01T00:00:00.000Z"}
                """,
            ])
    }

    @Test func `receivers and groups are read, and alerts are posted`() async throws {
        let server = FakeServer([
            "GET \(Self.api)/receivers": .init(body: "[{\"name\":\"a\"},{\"name\":\"b\"}]"),
            "GET \(Self.api)/alerts/groups": .init(
                body:
                    """
                    [{"alerts":[{"labels":{"a":"b"}}],"labels":{"c":"d"},"receiver":{"name":"r"}}]
                    """
            ),
            "POST \(Self.api)/alerts": .init(body: ""),
        ])
        let client = try server.client()
        let names = try await client.receivers()
        let groups = try await client.groups()
        try await client.post([PostableAlert(labels: ["b": "1", "a": "2"], endsAt: .zero)])
        let got: [String?] = [
            names.joined(separator: ","), groups.first?.receiver, groups.first?.labels["c"],
            groups.first?.alerts.first?.labels["a"], server.requests[1].url,
            server.requests.last.map { String(decoding: $0.body, as: UTF8.self) },
        ]
        #expect(
            got == [
                "a,b", "r", "d", "b",
                "\(Self.api)/alerts/groups?active=true&inhibited=true&silenced=true",
                "[{\"endsAt\":\"0001-01-01T00:00:00.000Z\",\"labels\":{\"a\":\"2\",\"b\":\"1\"}}]",
            ])
    }

    @Test func `credentials in the URL are sent, but not together with others`() async throws {
        let server = FakeServer(["GET http://h/api/v2/receivers": .init(body: "[]")])
        _ = try await server.client("http://u:p@h").receivers()
        var options = ClientOptions()
        options.bearerToken = "t"
        var rejection = ""
        do { _ = try server.client("http://u:p@h", options: options) } catch { rejection = "\(error)" }
        #expect(
            server.requests.first?.options.authorization
                == .basic(username: .inline("u"), password: .inline("p")))
        #expect(rejection == "basic authentication and http.config.file are mutually exclusive")
    }
}
