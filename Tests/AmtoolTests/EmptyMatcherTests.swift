import Testing

/// `resolve` and `escalate` cannot be undone, so they reject what an unset shell variable leaves.
struct EmptyMatcherTests {
    @Test(
        arguments: ["resolve", "escalate"],
        [["check="], ["check = "], ["check=", "pod="], ["{check=,pod=}"]])
    func `matchers that all lack a value are rejected`(verb: String, matchers: [String]) async {
        let machine = FakeMachine()
        let run = await machine.run(["alert", verb] + matchers)
        #expect(run.code == 1 && run.errors.hasSuffix("write 'check=\"\"'\n\n"), "\(run)")
        #expect(machine.requests.isEmpty)
    }

    @Test(arguments: ["resolve", "escalate"], [[""], ["", "check="], ["", "{check=,pod=}"]])
    func `an empty alert name lacks a value too`(verb: String, matchers: [String]) async {
        let machine = FakeMachine()
        let run = await machine.run(["alert", verb] + matchers)
        #expect(run.code == 1 && run.errors.hasSuffix("write 'alertname=\"\"'\n\n"), "\(run)")
        #expect(machine.requests.isEmpty)
    }

    @Test(
        arguments: ["resolve", "escalate"],
        [
            [#"check="""#], [#"{check=""}"#], ["check=", #"pod="""#], ["check=", "pod=a"],
            ["Down", "check="], ["", "pod=a"], [#"alertname="""#],
            ["{check=,pod=a}"], ["token=YQ=="], ["check!="],
        ])
    func `other matchers reach the server`(verb: String, matchers: [String]) async {
        let machine = FakeMachine()
        _ = await machine.run(["alert", verb] + matchers)
        #expect(machine.requests.count == 1)
    }
}
