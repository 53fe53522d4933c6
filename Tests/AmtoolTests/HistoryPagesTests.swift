import Testing

/// How `amtool history --summary` counts pages. `report.test.js` has the same cases for the web interface.
struct HistoryPagesTests {
    private struct Sent {
        var minute: Int
        var name: String = "Disk"
        var severity: String = "critical"
        var receiver: String = "engineer"
        var integration: String = "twilio[0]"
        var reason: String = "first notification"
        var status: String = "firing"

        var json: String {
            """
            {"time":"2026-01-01T10:\(minute < 10 ? "0" : "")\(minute):00Z","kind":"notification",\
            "outcome":"delivered","receiver":"\(receiver)","integration":"\(integration)","groupKey":"\(name)",\
            "reason":"\(reason)","alerts":[{"fingerprint":"\(name)","status":"\(status)",\
            "labels":{"alertname":"\(name)","severity":"\(severity)"}}]}
            """
        }
    }

    /// The name, the pages and the notifications of each alert name, and then of each receiver.
    private func rows(_ sent: Sent...) async -> [String] {
        let records: String = sent.reversed().map(\.json).joined(separator: ",")
        let machine = FakeMachine { _, target, _ in
            guard target.contains("/oncall") else { return (200, #"{"records":[\#(records)]}"#) }
            let shifts: String = target.contains("start=") ? #"{"member":"stand-in"}"# : ""
            return (200, #"[{"receiver":"db","members":["engineer"],"shifts":[\#(shifts)]}]"#)
        }
        return await machine.run("history", "--summary").out.split(separator: "\n")
            .filter { !$0.contains("Pages") }.map {
                $0.split(separator: " ").prefix(3).joined(separator: " ")
            }
    }

    @Test func `a second channel, a delayed call and a notice add nothing`() async {
        let rows: [String] = await rows(
            Sent(minute: 0), Sent(minute: 0, integration: "pushover[0]"),
            Sent(minute: 15, integration: "twilio[1]", reason: "not acknowledged"),
            Sent(minute: 30, reason: "acknowledged"))
        #expect(rows == ["Disk 1 1", "engineer 1 1"])
    }

    @Test func `messages within ten minutes are one page, which counts for each of their names`() async {
        let rows: [String] = await rows(Sent(minute: 0), Sent(minute: 9, name: "Load"), Sent(minute: 10))
        #expect(rows == ["Disk 2 2", "Load 1 1", "engineer 2 3"])
    }

    @Test func `a warning, a resolution and the watchdog page nobody`() async {
        let rows: [String] = await rows(
            Sent(minute: 0, name: "Load", severity: "warning"), Sent(minute: 15, status: "resolved"),
            Sent(minute: 30, name: "Watchdog"))
        #expect(rows == ["Disk 0 1", "Load 0 1", "engineer 0 3"])
    }

    @Test(arguments: ["engineer", "stand-in"])
    func `a copy is no page, but a step that rings is`(person: String) async {
        let rows: [String] = await rows(
            Sent(minute: 0, receiver: person),
            Sent(minute: 0, receiver: "tickets", integration: "webhook[0]"),
            Sent(minute: 15, receiver: "team", integration: "slack[0]", reason: "not acknowledged"),
            Sent(minute: 20, receiver: "supervisor", reason: "not acknowledged"))
        #expect(rows == ["Disk 2 4", "\(person) 1 1", "supervisor 1 1", "team 0 1", "tickets 0 1"])
    }

    @Test func `what pages ranks above what repeats in a chat`() async {
        func standing(_ minute: Int) -> Sent {
            Sent(
                minute: minute, name: "Backup", severity: "warning", receiver: "chat", integration: "slack[0]"
            )
        }
        let rows: [String] = await rows(standing(0), Sent(minute: 5), standing(20), standing(40))
        #expect(rows == ["Disk 1 1", "Backup 0 3", "engineer 1 1", "chat 0 3"])
    }
}
