import AMCore
import AMNotify
import Testing

/// What incident.io gets if a notification is too large.
@Suite struct IncidentioTests {
    @Test func `an alert with very long annotations is sent with the beginning of each`() async throws {
        let long = String(repeating: "x", count: 600_000)
        let attempts = try Attempts(
            "incidentio", "{url: 'http://h/', alert_source_token: t}",
            service: StrictService.service(to: "incidentio"))
        let alert = Attempts.alert(annotations: ["description": long, "summary": "full"])
        #expect(await attempts.attempt([alert, Attempts.firing]) == "delivered")
        #expect(attempts.sent.last?.text.contains(#""summary":"full""#) == true)
    }
}
