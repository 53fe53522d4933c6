import AMText
import Testing

@testable import AMCore

/// Which silences mute an alert while silences and labels come and go.
struct SilenceMatchingTests {
    /// An engine that soon forgets silences, alerts and labels.
    private static func scene() -> EngineScene {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        (options.retention, options.maintenanceInterval) = (.seconds(1), .seconds(5))
        (options.alertGCInterval, options.limits.labelsBeforeReuse) = (.seconds(5), 1)
        return EngineScene(.simple(groupBy: .names([])), options: options)
    }

    @Test(arguments: [
        ("x!=a", ["b", ""]), (#"x!~"a|b""#, [""]), (#"x="",job=j"#, [""]), (#"x=~"a|",job=j"#, ["a", ""]),
        (#"job=j,x=~"a.*""#, ["a"]),
    ])
    func `each matcher counts, also one that accepts a missing label`(matchers: String, muted: [String])
        throws
    {
        var scene = Self.scene()
        try scene.receive("s", matchers)
        let found = ["a", "b", ""].filter { value in
            scene.silencesOfNew(value.isEmpty ? ["job": "j"] : ["job": "j", "x": value]) == ["s"]
        }
        #expect(found == muted)
    }

    @Test func `an alert names each of its silences once, in the order of their creation`() throws {
        var scene = Self.scene()
        try scene.receive("first", "a=1", "c=1")
        try scene.receive("second", "b=1")
        #expect(scene.silencesOfNew(["a": "1", "b": "1", "c": "1"]) == ["first", "second"])
    }

    @Test func `a new pattern applies to a label that earlier alerts have`() throws {
        var scene = Self.scene()
        try scene.receive("first", #"x=~"a.*""#)
        for host in ["1", "2"] { scene.post(["host": host, "x": "ab"]) }
        try scene.receive("second", #"x=~".*b""#)
        #expect(scene.silencesOfNew(["host": "3", "x": "ab"]) == ["first", "second"])
    }

    @Test(arguments: [
        ("db-.*", ["db-", "db-1.eu", "db-12.eu", "db-1.us"]),
        (".*eu", ["db-1.eu", "db-12.eu", "web-db-1.eu", "eu"]),
        (".*db-1.*", ["db-1.eu", "db-12.eu", "db-1.us", "web-db-1.eu"]), ("db-..eu", ["db-1.eu"]),
        ("db.*1.*us", ["db-1.us"]), ("[de].", ["db", "eu"]), ("other.*", []),
    ])
    func `a new pattern mutes exactly the known alerts that it matches`(pattern: String, muted: [String])
        throws
    {
        var scene = Self.scene()
        let hosts: [String] = ["db", "db-", "db-1.eu", "db-12.eu", "db-1.us", "web-db-1.eu", "eu"]
        for host in hosts { scene.post(["host": host]) }
        try scene.receive("s", "host=~\"\(pattern)\"")
        #expect(hosts.filter { scene.silences(of: ["host": $0]) == ["s"] } == muted)
        let listed = scene.value.tables.alerts.slots.indices.count {
            scene.value.tables.alerts.slots[$0]?.silences.isEmpty == false
        }
        #expect(listed == muted.count)
    }

    @Test func `on-call searches the alerts of a silence only if the engine has not`() throws {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 500)]), firing: "Disk")
        scene.advance(to: 20)
        try scene.receive("s", #"alertname=~"D.*""#)
        scene.advance(to: 30)
        let silence: Silence = try #require(scene.value.tables.silences["s"])
        let reviews: [Int] = ([nil, []] as [[AlertSlot]?]).map { matched in
            var onCall: OnCall = scene.value.onCall
            return onCall.handle(
                .silenceChanged(silence, matched: matched), scene.value.tables, at: scene.now
            ).count
        }
        #expect(reviews == [1, 0])
    }

    @Test func `a pattern applies to new labels after others were forgotten`() throws {
        var scene = Self.scene()
        try scene.receive("s", #"x=~"a.*""#)
        for host in ["1", "2"] { scene.post(["host": host, "x": "b"], until: 2) }
        scene.advance(to: 20)
        #expect(["1", "2"].map { scene.silencesOfNew(["host": $0, "x": "ab"]) } == [["s"], ["s"]])
    }

    @Test(arguments: ["x=ab", #"x=~"a.*""#, "x!=b"], [1, 3])
    func `when silences are deleted, the others with the same matcher still mute`(
        matcher: String, deleted: Int
    ) throws {
        var scene = Self.scene()
        for i in 0..<deleted { try scene.receive("short \(i)", matcher, until: 2) }
        for id in ["first", "second"] { try scene.receive(id, matcher) }
        for host in ["1", "2"] { scene.post(["host": host, "x": "ab"]) }
        scene.advance(to: 20)
        #expect(scene.value.tableSizes.silences == 2)
        #expect(scene.silencesOfNew(["host": "3", "x": "ab"]) == ["first", "second"])
        #expect(scene.silences(of: ["host": "1", "x": "ab"]) == ["first", "second"])
    }

    @Test(arguments: [0, 4]) func `deleted silences leave no labels or names`(lasting: Int) throws {
        var scene = Self.scene()
        for i in 0..<lasting { try scene.receive("lasting \(i)", "x!=a") }
        try scene.receive("value", "a=1", until: 2)
        try scene.receive("pattern", #"b=~"1.*""#, until: 2)
        scene.advance(to: 20)
        let names = scene.value.view().labels.names
        #expect(scene.value.tableSizes.labels == 0)
        #expect(Set(names.indices.map { names[$0].name }).isDisjoint(with: ["a", "b"]))
    }

    @Test(arguments: [(1, 9_000), (9_000, 1)] as [(Int64, Int64)])
    func `a peer's silence is deleted after the shorter of the two retentions`(own: Int64, peers: Int64)
        throws
    {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        (options.retention, options.maintenanceInterval) = (.seconds(own), .seconds(5))
        var scene = EngineScene(.simple(), options: options)
        try scene.receive("s", "a=1", until: 2, retention: peers)
        #expect(scene.disk.silences.count == 1)
        scene.advance(to: 20)
        #expect(scene.disk.silences.isEmpty)
    }

    @Test func `if a peer changes the matchers of a silence, only the new ones count`() throws {
        var scene = Self.scene()
        try scene.receive("s", "x=a", "x=b")
        for x in ["a", "b", "c"] { scene.post(["x": x]) }
        scene.advance(to: 0.5)
        try scene.receive("s", "x=c")
        #expect(["a", "b", "c"].map { scene.silences(of: ["x": $0]) } == [[], [], ["s"]])
        #expect(["a", "b", "c"].map { scene.silencesOfNew(["host": "1", "x": $0]) } == [[], [], ["s"]])
    }

    @Test func `a silence that a peer turns into an override mutes nothing`() throws {
        var scene = EngineScene(.rotating())
        let labels: LabelSet = ["amserver_on_call": "rota"]
        try scene.receive("s", "amserver_on_call=rota")
        #expect(scene.silencesOfNew(labels) == ["s"])
        scene.merge(.override(by: "two", 0...900, id: "s"), at: 1)
        #expect(scene.silences(of: labels) == [])
    }
}

extension EngineScene {
    /// Receives a silence from a peer, with one matcher set for each text.
    fileprivate mutating func receive(
        _ id: String, _ sets: String..., until end: Double = 900, retention: Int64 = 3_600
    ) throws {
        let matchers = try sets.map {
            try MatcherParser(dialect: .utf8).parseList($0, origin: .api).result.get().map(
                SilenceMatcher.matcher)
        }
        var state = PeerState()
        state.silences = [
            SilenceRecord(
                Silence(
                    id: id, matcherSets: matchers, startsAt: wall(0), endsAt: wall(end), updatedAt: now.wall,
                    expiresAt: wall(end) + .seconds(retention)))
        ]
        turn([.mesh(state, isJoin: false)])
    }

    /// The ids of the silences that mute an alert, or nil if it is unknown.
    fileprivate func silences(of labels: LabelSet) -> [String]? {
        let view = value.view()
        var reader = StatusReader(view, at: now.wall)
        return view.alerts.indices.first { view.alerts[$0]?.fingerprint == Fingerprint(of: labels) }
            .map { reader.status(of: $0).silencedBy }
    }

    fileprivate mutating func silencesOfNew(_ labels: LabelSet) -> [String]? {
        post(labels)
        return silences(of: labels)
    }
}
