import AMCore
import AMTesting
import AMText
import Testing

/// How long `amtool ack` lasts. `ack-duration.test.js` reads the same cases for the web interface.
struct PageAcknowledgementTests {
    private static func machine(_ example: JSONValue, settings: String = "{}") -> FakeMachine {
        let alerts: [String] = (example["alerts"]?.array ?? []).map { alert in
            let id: String? = alert["page"]?.string
            let name: String = alert["name"]?.string ?? (id == nil ? "Disk" : ManualPage.alertname)
            let end: Timestamp = FakeMachine.now + .minutes(Int64(alert["endsIn"]?.integer ?? 0))
            let idLabel: String = id.map { #","\#(ManualPage.idLabel)":"\#($0)""# } ?? ""
            return #"{"endsAt":"\#(end.apiText())","labels":{"team":"db","alertname":"\#(name)"\#(idLabel)}}"#
        }
        let policy: String = example["maxDuration"]?.integer.map { #""maxDuration":\#($0 * 60)"# } ?? ""
        let bootstrap: String = #"{"now":"\#(FakeMachine.now.apiText())","silencePolicy":{\#(policy)}}"#
        return FakeMachine(files: ["/etc/amtool/config.yml": settings]) { method, target, _ in
            if method == "POST" { return (200, #"{"silenceID":"7"}"#) }
            if target.hasPrefix("/alerts") { return (200, "[\(alerts.joined(separator: ","))]") }
            return (200, target.contains("bootstrap") ? bootstrap : "[]")
        }
    }

    private static func lasts(_ minutes: Int, _ machine: FakeMachine) -> Bool {
        let end: Timestamp = FakeMachine.now + .minutes(Int64(minutes))
        return machine.requests.last?.contains(#""endsAt":"\#(end.apiText())""#) == true
    }

    private static func examples() throws -> [JSONValue] {
        try #require(try VectorFile.json("pages/acknowledgements.json").array)
    }

    @Test func `without a duration it lasts as long as in the web interface`() async throws {
        for example in try Self.examples() {
            let machine: FakeMachine = Self.machine(example)
            let minutes: Int = try #require(example["lasts"]?.integer)
            #expect(await machine.run("ack", "team=db").out == "7\n")
            #expect(Self.lasts(minutes, machine), "\(machine.requests)")
            // Only the long one is confined to pages.
            #expect(machine.requests.last?.contains(ManualPage.alertname) == (minutes != 60))
        }
    }

    @Test func `a flag and the settings file choose a duration, even the usual hour`() async throws {
        for example in try Self.examples() {
            let (flagged, configured) = (
                Self.machine(example), Self.machine(example, settings: "duration: 2h")
            )
            _ = await flagged.run("ack", "team=db", "--duration=1h")
            _ = await configured.run("ack", "team=db")
            #expect(Self.lasts(60, flagged) && Self.lasts(120, configured))
        }
    }
}
