import AMText
import Testing

/// `amtool history --receiver` with the name of a schedule.
struct ScheduleHistoryTests {
    private static func time(_ hour: Int) -> String { "\"2026-01-01T0\(hour):00:00.000Z\"" }

    /// The two people change places at 02:00.
    private static let schedules: String = [("primary", "a+1", "b"), ("backup", "b", "a+1")].map {
        name, first, second in
        """
        {"receiver":"\(name)","shifts":[{"member":"\(first)","startsAt":null,"endsAt":\(time(2))},\
        {"member":"\(second)","startsAt":\(time(2)),"endsAt":\(time(4))},{"member":"","startsAt":\(time(4))}]}
        """
    }.joined(separator: ",")

    private static let routes: String = """
        {"route":{"receiver":"chat","routes":[\
        {"matchers":[{"name":"team","value":"db"}],"receiver":"primary","escalate":[{"receiver":"backup"}]},\
        {"matchers":[{"name":"team","value":"lab"}],"receiver":"a+1"}]},\
        "implicitRoutes":[{"matchers":[{"name":"to","value":"primary"}],"receiver":"primary"}]}
        """

    private static let records: String = [
        ("First", 1, "a+1", #"{}/{team=\"db\"}:{}"#), ("Step", 1, "b", #"{}/{team=\"db\"}:{}"#),
        ("Second", 2, "b", #"{}/{team=\"db\"}:{}"#), ("Direct", 1, "a+1", #"{}/{team=\"lab\"}:{}"#),
        ("Manual", 1, "a+1", #"{to=\"primary\"}:{}"#), ("Edited", 1, "a+1", #"{}/{team=\"old\"}:{}"#),
        ("Notice", 1, "a+1", "oncall/other"), ("Unknown", 5, "b", #"{}/{team=\"db\"}:{}"#),
        ("Own", 5, "primary", "{}:{}"),
    ].map { (name: String, hour: Int, receiver: String, key: String) in
        """
        {"time":\(time(hour)),"kind":"notification","receiver":"\(receiver)","groupKey":"\(key)",\
        "groupLabels":{"alertname":"\(name)"}}
        """
    }.joined(separator: ",")

    private let machine = FakeMachine { _, target, _ in
        if target.contains("/oncall") { return (200, target.contains("end=2026") ? "[\(schedules)]" : "[]") }
        return (200, target.contains("/routes") ? routes : #"{"records":[\#(records)]}"#)
    }

    @Test(arguments: [
        ("primary", ["First", "Second", "Manual", "Edited", "Own"]), ("back.*", ["Step"]),
    ])
    func `a schedule has the pages of its shifts and its routes`(name: String, expected: [String])
        async throws
    {
        let run = await machine.run("history", "-r", name, "-o", "json")
        let records = try JSONValue(parsing: Array(run.out.utf8)).array
        #expect(records?.compactMap { $0["groupLabels"]?["alertname"]?.string } == expected)
        #expect(machine.requests.last?.contains("%7Ca%5C%2B1%7Cb") == true)
    }

    @Test func `the summary and the limit count only the schedule's pages`() async {
        let summary: String = await machine.run("history", "-r", "backup", "--summary", "-o", "json").out
        #expect(summary.contains(#""receivers":[{"receiver":"b","delivered":1,"#))
        #expect(await machine.run("history", "-r", "backup", "--limit=1").errors == "")
    }

    @Test func `another name goes to the server as it is`() async {
        _ = await machine.run("history", "-r", "b")
        #expect(machine.requests.last?.contains("receiver=b&") == true)
        #expect(!machine.requests.contains { $0.contains("/routes") })
    }

    @Test func `a long period is read only as far as there are shifts`() async {
        #expect(await machine.run("history", "-r", "backup", "--since=1999-01-01").out.contains("Step"))
        #expect(machine.requests.count { $0.contains("/oncall") } == 2)
    }
}
