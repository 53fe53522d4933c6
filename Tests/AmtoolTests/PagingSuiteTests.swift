import AMTesting
import AMText
import Testing

@testable import amtool

/// Suites play `after` and the notice of a handover.
@Suite struct PagingSuiteTests {
    private static func run(_ tests: String) async -> FakeMachine.Outcome {
        let suite = """
            config:
              route: {receiver: duty}
              receivers:
              - name: duty
                on_call: [{receivers: [one, two], start: 2026-01-05 09:00, every: 1d, location: UTC}]
              - name: one
                pushover_configs: &push [{user_key: uu, token: tt, notify_handover: true}]
                webhook_configs: &call [{url: 'http://127.0.0.1/', after: 5m}]
              - {name: two, pushover_configs: *push, webhook_configs: *call}
            tests:
            \(tests)
            """
        return await FakeMachine(files: ["t.yml": suite]).run(["config", "test", "t.yml"])
    }

    @Test func `a push, a call and a handover`() async {
        let outcome = await Self.run(
            """
            - name: the call follows the push
              alerts: [{labels: {alertname: A}}]
              expect:
              - {at: 30s, receiver: one, integration: pushover}
              - {at: 5m30s, receiver: one, integration: webhook, reason: not acknowledged}
            - name: the call replaces a push that fails
              alerts: [{labels: {alertname: A}}]
              outages: [{receivers: one, integration: pushover, active: 0s to 2h}]
              until: 1h
              expect: [{at: 30s, receiver: one, integration: webhook}]
            - name: the next member is told
              until: 1d
              expect:
              - at: 21h
                receiver: two
                reason: handover
                fields: {title: '[ON CALL] two (duty)', priority: '0'}
                contains: two takes over duty from one until Wed 7 Jan 09:00 UTC. No alert fires.
            """)
        #expect(outcome.code == 0, "\(outcome)")
    }

    @Test func `an outage of an integration that does not exist is refused`() async {
        let outcome = await Self.run(
            "- {name: t, outages: [{receivers: one, integration: slack, active: 0s to 1h}], expect: []}")
        #expect("\(outcome)".contains("one has no integration"), "\(outcome)")
    }
}
