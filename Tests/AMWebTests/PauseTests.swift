import AMMessages
import AMText
import Testing

@Suite struct PauseTests {
    @Test func `queue positions are in the explanation and the metrics, and old ones in the status`() throws {
        var server = try TestServer(
            file: """
                route: {receiver: a, group_by: [alertname], group_wait: 10s}
                receivers: [{name: a, webhook_configs: [{url: 'http://127.0.0.1/', pause: 1h}]}]
                """)
        let alerts = ["A", "B"].map { #"{"labels":{"alertname":"\#($0)"},"endsAt":"2099-01-01T00:00:00Z"}"# }
        _ = server.respond(HTTPRequest("POST", "/api/v2/alerts", json: "[\(alerts.joined(separator: ","))]"))
        func get(_ target: String) -> String { text(server.respond(HTTPRequest("GET", target))) }
        server.pass(.seconds(15))
        #expect(
            get("/api/amserver/v1/explain").contains(#""place":{"position":1,"since":"2026-11-21T08:00:10"#))
        #expect(get("/api/amserver/v1/groups").contains(#""waiting":"pause""#))
        #expect(get("/metrics").contains("\namserver_notifications_waiting{integration=\"webhook\"} 1\n"))
        #expect(!get("/api/v2/status").contains("warnings"))
        server.pass(.minutes(5))
        #expect(get("/api/v2/status").contains("notifications to a/webhook[0] have waited more than 5m"))
    }
}
