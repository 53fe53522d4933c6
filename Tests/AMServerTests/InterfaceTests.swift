import AMConfig
import AMCore
import AMSystem
import AMTesting
import AMText
import Synchronization
import Testing

@testable import AMServer

/// The server's side of the web interface, with real files, flags and time zones.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct InterfaceTests {
    private static let plain = "route: {receiver: a}\nreceivers: [{name: a}]"

    private func json(_ node: TestNode, _ path: String) async throws -> JSONValue {
        try JSONValue(parsing: Array(try await node.get("/api/amserver/v1/" + path).text.utf8))
    }

    @Test func `the status has a failed reload, the storage, and flags without passwords`() async throws {
        let node = try TestNode(Self.plain, ["--web.external-url=http://user:password@127.0.0.1:1"])
        defer { node.server.stop() }
        _ = try await node.post("A")
        node.directory.write("alertmanager.yml", "route: {receiver: b}")
        _ = try await node.send("POST", "/-/reload")
        let status = try await json(node, "status")
        #expect(status["reload"]?["error"]?.string?.contains("undefined receiver") == true)
        #expect(status["counts"]?["alerts"]?["active"]?.integer == 1)
        #expect(status["storage"]?["sizeBytes"]?.integer ?? 0 > 0)
        #expect(status["flags"]?["web.external-url"]?.string == "http://xxxxx@127.0.0.1:1")
        #expect(status["flags"]?["data.retention"]?.string == "120h")
    }

    @Test func `a reload reads the defaults again, and keeps them after a mistake`() async throws {
        let directory = TestDirectory()
        directory.write("ui.yml", try VectorFile.read("../../examples/ui-defaults.yml"))
        let node = try TestNode(Self.plain, ["--web.ui-defaults=\(directory.path)/ui.yml"], in: directory)
        defer { node.server.stop() }
        #expect(try await json(node, "bootstrap")["defaults"]?["silenceDuration"]?.integer == 7_200)
        for text in ["refresh: off\ntheme:", "refresh: never"] {
            directory.write("ui.yml", text)
            #expect(try await node.send("POST", "/-/reload").status == 200)
            #expect(try await json(node, "bootstrap")["defaults"] == .object([("refresh", .string("off"))]))
        }
        #expect(node.log.all.contains { $0.contains("ui.yml") && $0.contains("never") })
    }

    @Test(arguments: [
        ("\ntheme: blue", "line 2: expected one of system, light, dark, contrast, not \"blue\""),
        ("severity_colors:\n  page: #cc3311", "colours in quotes"),
        ("colour: red", "field colour not found"), ("columns: team", "into []string"),
        ("time_zone: Mars/Base", "a time zone such as"), ("ack_duration: 30", "a duration such as"),
        ("views: [{filter: a}]", "a view with name"), ("views: [~]", "without empty entries"),
        ("views: [{name: a}, {name: a}]", "two views"), ("start_view: a", "no view is named"),
        ("ticket_links: [{pattern: a, url: 'javascript:a'}]", "an http or https URL"),
        ("ticket_links: [{pattern: '('}]", "a regular expression"),
    ])
    func `a mistake in the defaults is named`(file: String, text: String) {
        let error = #expect(throws: ConfigError.self) {
            try InterfaceDefaults.read(Array(file.utf8), zones: ZoneFiles.database())
        }
        #expect(error?.text.contains(text) == true)
    }

    @Test(arguments: ["2026-03-28T00:00:00Z", "2026-10-24T00:00:00Z"])
    func `a calendar agrees with its interval in every minute when the clocks change`(day: String) throws {
        var element = TimeInterval()
        element.times = [
            .init(begin: 0, end: 30), .init(begin: 150, end: 200), .init(begin: 1_400, end: 1_440),
        ]
        try element.setLocation("Europe/Berlin", from: ZoneFiles.database())
        let interval = NamedTimeInterval(name: "night", elements: [element])
        let start = try Timestamp.parseAPI(day).moment
        let periods = interval.activePeriods(in: start..<start + .hours(48))
        let minutes = (0..<2_880).map { start + .minutes($0) }
        #expect(
            minutes.filter(interval.contains) == minutes.filter { time in periods.contains { $0 ~= time } })
    }

    @Test func `requests wait for a permit in order, up to a limit`() {
        let queue = RequestQueue(concurrency: 1, capacity: 2)
        let running = Mutex<[(number: Int, permit: Permit)]>([])
        func submit(_ number: Int) -> Bool {
            queue.submit { permit in running.withLock { $0.append((number, permit)) } }
        }
        func finish() -> [Int] { running.withLock { exchange(&$0, with: []) }.map(\.number) }
        #expect((0..<4).map(submit) == [true, true, true, false])
        for number in 0..<3 { #expect(finish() == [number]) }
        #expect(submit(4) && finish() == [4])
    }
}
