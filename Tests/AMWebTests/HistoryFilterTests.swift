import AMCore
import AMMessages
import AMTesting
import AMText
import AMWeb
import Synchronization
import Testing

/// Which acknowledgements a filtered history keeps, if their alerts have left the engine.
struct HistoryFilterTests {
    private static func time(_ second: Int) -> Timestamp { Timestamp(seconds: 1_700_000_000 + Int64(second)) }

    private static func acknowledgement(
        _ id: Int, _ sets: [[SilenceMatcher]], upTo limit: Int, at second: Int
    )
        -> Silence
    {
        Silence(
            id: "\(id)", matcherSets: sets, startsAt: time(second), endsAt: time(9_000),
            updatedAt: time(second),
            annotations: ["amserver_ack": time(limit).rfc3339Nano()], expiresAt: time(9_000))
    }

    private static func resolution(_ labels: LabelSet, _ span: ClosedRange<Int>) -> HistoryRecord {
        let alert = HistoryRecord.Alert(
            fingerprint: Fingerprint(rawValue: 1), labels: labels, isResolved: true)
        let end = time(span.upperBound)
        return HistoryRecord(
            time: end, node: "", content: .alert(alert, startsAt: time(span.lowerBound), endsAt: end))
    }

    /// Asks a history with these acknowledgements for `severity=critical`.
    /// - Parameter resolved: The result of each lookup of resolutions.
    /// - Returns: The IDs in the response, and the number of lookups.
    private static func ask(_ silences: [Silence], _ resolved: HistoryPage) throws -> (
        ids: [String], lookups: Int
    ) {
        var page = HistoryPage()
        page.records = silences.map {
            HistoryRecord(time: $0.startsAt, node: "", content: .silence(SilenceEvent(.created, $0)))
        }
        let lookups = Mutex(0)
        var server = try TestServer(file: "route: {receiver: a}\nreceivers: [{name: a}]")
        var storage = StorageReader()
        storage.history = { [page] query in
            guard query.isResolved == true else { return .success(page) }
            lookups.withLock { $0 += 1 }
            return .success(resolved)
        }
        server.app = WebApp(server.app.options, storage: storage)
        let response = server.respond(
            HTTPRequest("GET", "/api/amserver/v1/history?filter=severity%3Dcritical"))
        let records = try #require(try JSONValue(parsing: bytes(response))["records"]?.array)
        return (records.compactMap { $0["id"]?.string }, lookups.withLock { $0 })
    }

    @Test(arguments: [(false, false), (true, false), (false, true)])
    func `resolutions are looked up once, and an incomplete result removes no acknowledgement`(
        hasMore: Bool, isDamaged: Bool
    ) throws {
        let silences = ["Disk", "Load"].enumerated().map {
            Self.acknowledgement(
                $0, [[SilenceMatcher(name: "alertname", op: .equal, value: $1)]], upTo: 10, at: 20)
        }
        var resolved = HistoryPage()
        resolved.records = [Self.resolution(["alertname": "Disk", "severity": "critical"], 10...30)]
        if hasMore { resolved.next = HistoryPosition(Self.time(25)) }
        if isDamaged { resolved.extendMissing(Self.time(21)...Self.time(22)) }
        let result = try Self.ask(silences, resolved)
        #expect(result.ids == (hasMore || isDamaged ? ["0", "1"] : ["0"]) && result.lookups == 1)
    }

    @Test func `an acknowledgement that names the filter's label needs no lookup`() throws {
        let matcher = SilenceMatcher(name: "severity", op: .equal, value: "critical")
        let result = try Self.ask([Self.acknowledgement(0, [[matcher]], upTo: 10, at: 20)], HistoryPage())
        #expect(result.ids == ["0"] && result.lookups == 0)
    }

    @Test(arguments: 1...5 as ClosedRange<UInt64>)
    func `an acknowledgement stays exactly if it matches an alert that fired when it was made`(seed: UInt64)
        throws
    {
        var random = TestRandom(seed: seed)
        let ofName: [(MatchOperator, String)] = [
            (.equal, "A0"), (.equal, "A1"), (.regexp, "A1|A2"), (.regexp, "A[03].*"), (.equal, "None"),
        ]
        let ofHost: [(MatchOperator, String)] = [
            (.equal, "h0"), (.equal, ""), (.notEqual, "h1"), (.regexp, "h1|"), (.regexp, "h0|h1"),
            (.notRegexp, "h.*"),
        ]
        var alerts: [(labels: LabelSet, span: ClosedRange<Int>)] = []
        for _ in 0..<60 {
            let start = random.below(200)
            let host = random.below(3)
            let labels = [Label("alertname", "A\(random.below(4))"), Label("severity", "critical")]
            alerts.append(
                (
                    LabelSet(labels + (host < 2 ? [Label("host", "h\(host)")] : [])),
                    start...start + random.below(30)
                ))
        }
        var silences: [Silence] = []
        var expected: [String] = []
        for id in 0..<80 {
            let sets = (0...random.below(2)).map { _ -> [SilenceMatcher] in
                let (name, host) = (ofName[random.below(ofName.count)], ofHost[random.below(ofHost.count)])
                return [
                    SilenceMatcher(name: "alertname", op: name.0, value: name.1),
                    SilenceMatcher(name: "host", op: host.0, value: host.1),
                ]
            }
            let second = random.below(230)
            let limit = second + 2 - random.below(15)
            let silence = Self.acknowledgement(id, sets, upTo: limit, at: second)
            silences.append(silence)
            let covers = alerts.contains {
                $0.span.lowerBound <= limit && second <= $0.span.upperBound && silence.matches($0.labels)
            }
            if covers { expected.append(silence.id) }
        }
        var resolved = HistoryPage()
        resolved.records = alerts.map { Self.resolution($0.labels, $0.span) }.sorted { $0.time > $1.time }
        #expect((10...70).contains(expected.count))
        #expect(try Self.ask(silences, resolved).ids == expected)
    }
}
