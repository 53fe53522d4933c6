import AMClient
import Testing

@Suite struct ExampleTests {
    /// The example from the documentation of `AlertmanagerClient`, with a fake server.
    @Test func `the example in the documentation works`() async throws {
        let client = try AlertmanagerClient("http://localhost:9093") { request in
            let isList = request.method == "GET"
            return .init(
                status: 200, body: isList ? #"[{"labels":{"alertname":"DiskFull"}}]"# : #"{"silenceID":"id"}"#
            )
        }
        try await client.post([PostableAlert(labels: ["alertname": "DiskFull"], lasting: .seconds(240))])
        let matchers = [APIMatcher(name: "alertname", value: "DiskFull")]
        let silence = PostableSilence(
            matchers: matchers, lasting: .seconds(3600), createdBy: "on-call", comment: "cleaning up")
        let muted = try await client.withSilence(silence) {
            try await client.alerts(AlertQuery(matching: matchers))
        }
        #expect(muted.map(\.labels) == [["alertname": "DiskFull"]])
    }
}
