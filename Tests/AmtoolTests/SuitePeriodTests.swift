import Testing

/// Periods without an end.
struct SuitePeriodTests {
    private static let configuration = """
        global: {twilio_account_sid: AC1, twilio_auth_token: secret, twilio_from: '+15550100'}
        route:
          receiver: rota
          group_wait: 0s
          repeat_interval: 9m
          escalate: [{after: 1m, if: failed, receiver: chat}]
        receivers:
        - {name: rota, on_call: [{receivers: [phone]}], remind_before: 14d}
        - {name: phone, twilio_configs: [{to: '+15550101', notify_handover: true}]}
        - {name: chat, webhook_configs: [{url: 'http://127.0.0.1/'}]}
        """

    private static func run(_ keys: String) async -> FakeMachine.Outcome {
        let suite = "{config: am.yml, tests: [{name: t, alerts: [{labels: {alertname: A}}], \(keys)}]}"
        return await FakeMachine(files: ["am.yml": configuration, "t.yml": suite]).run(
            "config", "test", "t.yml")
    }

    @Test(arguments: [
        "silences: [{matchers: alertname=A", "acks: [{matchers: alertname=A",
        "overrides: [{member: chat, receiver: rota", "outages: [{receivers: phone",
        "calls: [{receivers: phone, answer: undelivered",
    ])
    func `an open period lasts through the last moment, and one time is no period`(entry: String) async {
        // Nothing is expected, so the report lists the notifications.
        func report(_ period: String) async -> FakeMachine.Outcome {
            await Self.run("until: 20m, expect: [], \(entry), active: \(period)}]")
        }
        let open = await report("from 5m")
        #expect(await report("5m for 30d") == open)
        #expect(await report("5m to 6m") != open)
        for period in ["5m", "from 5m to 5m"] {
            let outcome = await report(period)
            #expect(outcome.code == 2 && (outcome.out + outcome.errors).contains("has no length"))
        }
    }

    @Test func `a test without until reaches the start of an open period`() async {
        let outcome = await Self.run(
            "ignore: phone, expect: [], overrides: [{member: chat, receiver: rota, active: from 2h}]")
        #expect(outcome.code == 1 && outcome.out.contains("chat"), "\(outcome)")
    }

    @Test(arguments: [("from 10m", 0), ("from 5m", 1)] as [(String, Int32)])
    func `an expectation from a time means that time`(time: String, code: Int32) async {
        let outcome = await Self.run(
            "until: 12m, expect: [{at: 0s, receiver: phone}, {at: \(time), receiver: phone}]")
        #expect(outcome.code == code, "\(outcome)")
    }
}
