import AMBytes
import AMMessages
import AMStore
import AMTesting
import AMText
import Testing

@testable import AMServer

/// The history through the API.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct HistoryServerTests {
    private static let path = "/api/amserver/v1/history?"
    private static let quiet = "route: {receiver: a}\nreceivers: [{name: a}]\n"

    private static func page(_ node: TestNode, _ query: String) async throws -> JSONValue {
        try JSONValue(parsing: Array(try await node.get(path + query).text.utf8))
    }

    @Test func `what happened is there after a restart`() async throws {
        let receiver = try TestReceiver()
        let node = try TestNode(TestNode.configuration(receiver))
        _ = try await node.post("Up")
        _ = await receiver.next()
        try await pollWhile { try await Self.page(node, "outcome=delivered")["records"]?[0] == nil }
        _ = try await node.silence("Up")
        _ = try await node.send("POST", "/-/reload")
        node.directory.write("alertmanager.yml", "nonsense")
        _ = try await node.send("POST", "/-/reload")
        node.server.stop()
        let again = try TestNode(Self.quiet, in: node.directory)
        defer { again.server.stop() }
        // Whether a flush has seen the silence depends on time.
        let records =
            try await Self.page(again, "")["records"]?.array?.filter { $0["kind"]?.string != "mute" } ?? []
        let keys = ["kind", "action", "status", "receiver", "integration", "reason", "outcome", "createdBy"]
        let expected = [
            "config loaded", "config failed", "config reloaded", "silence created me",
            "notification team webhook[0] first notification delivered", "alert firing", "config loaded",
        ]
        #expect(
            records.map { record in keys.compactMap { record[$0]?.string }.joined(separator: " ") }
                == expected)
        let short = try await Self.page(again, "receiver=te.*&filter=alertname%3DUp&maxAlerts=0")["records"]?[
            0]
        #expect(short?["truncatedAlerts"]?.integer == 1)
        #expect(try await again.metric("amserver_history_healthy") == 1)
        #expect(try await again.metric("amserver_history_bytes") ?? 0 > 0)
    }

    @Test func `a filter keeps the acknowledgements of its alerts, and no others`() async throws {
        let node = try TestNode(Self.quiet)
        defer { node.server.stop() }
        func post(_ name: String, _ severity: String, _ more: String = "") async throws {
            let labels = #"{"alertname":"\#(name)","severity":"\#(severity)"}"#
            #expect(
                try await node.send("POST", "/api/v2/alerts", #"[{"labels":\#(labels)\#(more)}]"#).status
                    == 200)
        }
        func acknowledge(_ name: String, by author: String) async throws {
            let body = """
                {"matchers":[{"name":"alertname","value":"\(name)","isRegex":false}],"createdBy":"\(author)",\
                "startsAt":"2020-01-01T00:00:00Z","endsAt":"2099-01-01T00:00:00Z","comment":"c",\
                "annotations":{"amserver_ack":"true"}}
                """
            #expect(try await node.send("POST", "/api/v2/silences", body).status == 200)
        }
        func authors(_ query: String) async throws -> [String] {
            let export = try await node.get(Self.path + "format=ndjson&" + query).text
            let records = try export.utf8.split(separator: 0x0A).map { try JSONValue(parsing: Array($0)) }
            return records.filter { $0["action"]?.string == "created" }.compactMap { $0["createdBy"]?.string }
        }
        try await post("Disk", "warning", #","startsAt":"2020-01-01T00:00:00Z""#)
        try await acknowledge("Disk", by: "before")
        try await post("Disk", "critical", #","startsAt":"2020-01-02T00:00:00Z""#)
        try await acknowledge("Disk", by: "during")
        // An end in the past is found only through the time of its record.
        try await post(
            "Disk", "critical", #","startsAt":"2020-01-02T00:00:00Z","endsAt":"2020-01-03T00:00:00Z""#)
        try await post("Load", "critical")
        try await acknowledge("Load", by: "firing")
        _ = try await node.silence("Load")
        try await acknowledge("Disk", by: "after")
        #expect(try await authors("filter=severity%3Dcritical") == ["firing", "during"])
        #expect(try await authors("filter=severity%3Dwarning&kind=silence") == ["after", "during", "before"])
        #expect(try await authors("filter=severity%3Dinfo") == [])
        #expect(try await authors("filter=severity%3Dcritical&receiver=a") == [])
        let load = try await Self.page(node, "kind=alert&limit=1")["records"]?[0]?["fingerprint"]?.string
        #expect(try await authors("fingerprint=" + (load ?? "")) == ["firing"])
    }

    @Test func `past shifts outlast a restart with another file`() async throws {
        func file(_ schedule: String, _ member: String) -> String {
            "route: {receiver: \(schedule)}\nreceivers: [{name: \(schedule), on_call: [{receivers: [\(member)]}]}, {name: \(member)}]"
        }
        let node = try TestNode(file("old", "one"))
        _ = try await node.post("Up")
        let start = try #require(try await Self.page(node, "kind=config")["records"]?[0]?["time"]?.string)
        node.server.stop()
        let again = try TestNode(file("new", "two"), in: node.directory)
        defer { again.server.stop() }
        _ = try await again.post("Up")
        let response = try await again.get(
            "/api/amserver/v1/oncall?member=one&start=\(start)&end=\((try Timestamp.parseAPI(start).moment + .hours(1)).apiText())"
        )
        let shifts = try JSONValue(parsing: Array(response.text.utf8)).array?.map {
            $0["shifts"]?.array?.count
        }
        #expect(shifts == [0, 1], "\(response)")
    }

    @Test func `pages and the export have the same records`() async throws {
        let node = try TestNode(Self.quiet)
        defer { node.server.stop() }
        let alerts = (0..<250).map { #"{"labels":{"n":"\#($0)\n"}}"# }.joined(separator: ",")
        _ = try await node.send("POST", "/api/v2/alerts", "[\(alerts)]")
        var paged: [JSONValue] = []
        var cursor: String? = ""
        while let next = cursor {
            let page = try await Self.page(node, "kind=alert,member&cursor=" + next)
            paged += page["records"]?.array ?? []
            cursor = page["cursor"]?.string
        }
        let export = try await node.send(
            "GET", Self.path + "kind=alert", "", [.init("Accept", "application/x-ndjson")])
        let lines = try export.text.utf8.split(separator: 0x0A).map { try JSONValue(parsing: Array($0)) }
        #expect(paged.count == 250 && lines == paged)
        #expect(try await node.get(Self.path + "format=ndjson&limit=3").text.count { $0 == "\n" } == 3)
    }

    @Test(arguments: [(true, "by-proxy", "by-proxy"), (true, "", "operator"), (false, "", "")])
    func `the end of a silence names the user of the proxy, or the one whose password was checked`(
        hasUsers: Bool, header: String, expected: String
    ) async throws {
        let directory = TestDirectory()
        let flags = ["--web.config.file=\(directory.path)/web.yml", "--web.user-header=X-User"]
        directory.write("web.yml", "{}")
        let node = try TestNode(Self.quiet, flags, in: directory)
        defer { node.server.stop() }
        let id = try JSONValue(parsing: Array(try await node.silence("Up").text.utf8))["silenceID"]?.string
        let hash = "$2b$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW"
        if hasUsers { directory.write("web.yml", "basic_auth_users: {operator: \(hash)}") }
        let password = "Basic " + Base64.standard.encode(Array("operator:U*U".utf8))
        let headers: [HTTPFields.Field] =
            [.init("Authorization", password)] + (header.isEmpty ? [] : [.init("X-User", header)])
        _ = try await node.send("DELETE", "/api/v2/silence/\(id ?? "")", "", headers)
        let page = try await node.send("GET", Self.path + "kind=silence", "", headers).text
        let record = try JSONValue(parsing: Array(page.utf8))["records"]?[0]
        #expect(record?["action"]?.string == "expired")
        #expect(record?["createdBy"]?.string == "me")
        #expect((record?["changedBy"]?.string ?? "") == expected)
    }

    @Test func `damage shows in pages, exports, the metrics and the status`() async throws {
        let node = try TestNode(Self.quiet)
        _ = try await node.post("Kept")
        _ = try await node.silence("Up", comment: "soon damaged")
        node.server.stop()
        var bytes = node.directory.read("data/history.db")
        bytes[try #require(bytes.firstRange(of: Array("soon damaged".utf8))).lowerBound] ^= 1
        node.directory.write("data/history.db", bytes)
        let again = try TestNode(Self.quiet, in: node.directory)
        defer { again.server.stop() }
        for _ in 0..<2 {
            let lines = try await again.get(Self.path + "format=ndjson").text.split(separator: "\n")
            #expect(lines.count { $0.contains(#""kind""#) } == 3)
            #expect(lines.last?.hasPrefix(#"{"error":"the history is damaged: records from"#) == true)
        }
        #expect(try await Self.page(again, "kind=silence")["warning"] != nil)
        #expect(try await Self.page(again, "kind=alert")["warning"] == nil)
        #expect(try await again.metric("amserver_history_damaged_total") == 1)
        let oldest = #"amserver_history_oldest_record_timestamp_seconds{share="alerts"}"#
        #expect(try await again.metric(oldest) != nil)
        #expect(try await again.get("/api/v2/status").text.contains("The history was found damaged"))
        #expect(try await again.get("/api/amserver/v1/status").text.contains(#""damaged":1"#))
    }

    @Test func `a bad parameter is named`() async throws {
        let node = try TestNode(Self.quiet)
        defer { node.server.stop() }
        for query in [
            "start=yesterday", "end=1", "start=2026-01-02T00:00:00Z&end=2026-01-01T00:00:00Z", "kind=alerts",
            "outcome=ok", "limit=0",
            "limit=10001", "maxAlerts=-1", "cursor=-", "fingerprint=xyz", "receiver=(", "format=csv",
        ] {
            let response = try await node.get(Self.path + query)
            #expect(
                response.status == 400 && response.text.contains(query.prefix { $0 != "=" }),
                "\(query): \(response)")
        }
    }

    @Test func `without retention there is no history`() async throws {
        let node = try TestNode(Self.quiet, ["--history.retention=0"])
        #expect(try await node.get(Self.path).status == 503)
        #expect(try await node.metric("amserver_history_healthy") == nil)
        node.server.stop()
        #expect(node.directory.read("data/history.db") == [])
    }

    @Test func `sizes are read with their units`() {
        let sizes = ["1048576", "1.5GiB", "2MB", "3Mi", "0", "1KiB", "-1GiB", "1 cat", "99999999999TiB"].map {
            (try? TestNode.options(["--history.max-bytes=" + $0]).history.maxBytes).map { $0 >> 20 }
        }
        #expect(sizes == [1, 1536, 2, 3, Int.max >> 20, nil, nil, nil, nil])
    }
}
