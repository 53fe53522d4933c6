import AMBytes
import AMClient
import Testing

@Suite struct ExampleTests {
    /// The example from the documentation of `AlertmanagerClient`, with a fake server.
    @Test func `the example in the documentation works`() async throws {
        let client = try AlertmanagerClient(
            "http://localhost:9093", options: ClientOptions(), timeout: { 1000 }
        ) { request in
            let body =
                switch request.method {
                case "GET": "[{\"labels\":{\"alertname\":\"DiskFull\"}}]"
                case "POST": "{\"silenceID\":\"id\"}"
                default: ""
                }
            return .success(IncomingResponse(status: 200, body: Array(body.utf8)))
        }
        var names: [String] = []
        var query = AlertQuery()
        query.filters = ["severity=\"critical\""]
        for alert in try await client.alerts(query) {
            names.append(alert.labels["alertname"] ?? "")
        }
        let now = APITime(seconds: 1_790_000_000)
        let id = try await client.post(
            PostableSilence(
                matchers: [APIMatcher(name: "alertname", value: "DiskFull")], startsAt: now,
                endsAt: APITime(seconds: now.seconds + 3600), createdBy: "on-call", comment: "cleaning up"))
        try await client.expire(id)
        #expect(names == ["DiskFull"] && id == "id")
    }

    /// docs/reference/api.md shows ManualExample.swift.
    @Test func `the example in the manual names the alerts that its silence mutes`() async throws {
        let alerts = """
            [{"labels": {"alertname": "DiskFull"}, "status": {"state": "suppressed", "silencedBy": ["id"]}},
             {"labels": {"alertname": "Other"}, "status": {"state": "active", "silencedBy": []}}]
            """
        let client = try AlertmanagerClient(
            "http://localhost:9093", options: ClientOptions(), timeout: { 1000 }
        ) { request in
            let body = request.method == "GET" ? alerts : #"{"silenceID": "id"}"#
            return .success(IncomingResponse(status: 200, body: Array(body.utf8)))
        }
        let muted = try await silence(instance: "db1", from: APITime(seconds: 1_790_000_000), with: client)
        #expect(muted == ["DiskFull"])
    }
}
