import Testing

/// `resolve` and `escalate` cannot be undone, so they reject what an unset shell variable leaves.
struct EmptyMatcherTests {
    @Test(
        arguments: ["resolve", "escalate"],
        [
            ["check="], ["check = "], ["check=", "pod="], ["{check=,pod=}"], ["pod=a", "check="],
            ["Down", "check="], ["{pod=a,check=}"], [#"pod="""#, "check="], [#"{pod="",check=}"#],
            [#"{pod="a\"",check=}"#], ["{", "check="],
        ])
    func `a matcher without a value is rejected`(verb: String, matchers: [String]) async {
        let machine = FakeMachine()
        let run = await machine.run(["alert", verb] + matchers)
        #expect(run.code == 1 && run.errors.hasSuffix("write 'check=\"\"'\n\n"), "\(run)")
        #expect(machine.requests.isEmpty)
    }

    @Test(arguments: ["resolve", "escalate"])
    func `an empty pattern selects the same alerts, and is rejected too`(verb: String) async {
        let machine = FakeMachine()
        let run = await machine.run(["alert", verb, "pod=a", "check=~"])
        #expect(run.code == 1 && run.errors.contains("check has no value") && machine.requests.isEmpty)
    }

    @Test(arguments: ["resolve", "escalate"], [[""], ["", "check="], ["", "pod=a"]])
    func `an empty alert name lacks a value too`(verb: String, matchers: [String]) async {
        let machine = FakeMachine()
        let run = await machine.run(["alert", verb] + matchers)
        #expect(run.code == 1 && run.errors.hasSuffix("write 'alertname=\"\"'\n\n"), "\(run)")
        #expect(machine.requests.isEmpty)
    }

    @Test(
        arguments: ["resolve", "escalate"],
        [
            [#"check="""#], [#"{check=""}"#], [#"check="""#, "pod=a"], ["Down", #"check="""#],
            [#"alertname="""#], [#"{check="",pod=""}"#], [#"check=~"""#], [#"text="a=,b=""#], ["token=YQ=="],
            ["check!="], ["Down"],
        ])
    func `other matchers reach the server`(verb: String, matchers: [String]) async {
        let machine = FakeMachine()
        _ = await machine.run(["alert", verb] + matchers)
        #expect(machine.requests.count == 1)
    }
}
