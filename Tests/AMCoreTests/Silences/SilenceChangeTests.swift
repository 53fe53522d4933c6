import AMCore
import AMText
import Testing

/// What an edit or the expiry of a stored silence does.
struct SilenceChangeTests {
    enum End: CaseIterable { case expiry, replacement, endOfOverride }

    @Test(arguments: End.allCases)
    func `an end wins over the version of a peer whose clock is ahead`(end: End) {
        var scene = EngineScene(.rotating())
        let draft: SilenceDraft =
            end == .endOfOverride
            ? .override(by: "two", 0...200, id: "s") : SilenceDraft("A", 0...200, id: "s")
        scene.merge(draft, at: 5, delay: -25)
        if end == .replacement {
            scene.set(SilenceDraft("B", 0...200, id: "s"), at: 10)
        } else {
            scene.expire("s", at: 10)
        }
        scene.merge(draft, at: 15, delay: -15)
        #expect(scene.disk.silences["s"]?.endsAt == scene.wall(10))
    }

    @Test(arguments: [false, true])
    func `of two copies of one version, the one with annotations wins`(isFirst: Bool) {
        var scene = EngineScene(.onCall())
        let copies: [LabelSet] = isFirst ? [["ticket": "1"], [:]] : [[:], ["ticket": "1"]]
        for annotations in copies { scene.merge(SilenceDraft("A", 0...200, annotations, id: "s"), at: 5) }
        #expect(scene.disk.silences["s"]?.annotations == ["ticket": "1"])
    }

    @Test func `a request to expire a silence is answered, also for an unknown id`() {
        var scene = EngineScene(.onCall())
        let replies = [scene.set(SilenceDraft("A", 0...200), at: 0), "unknown"].map { id in
            let request = scene.request()
            scene.turn([.expireSilence(id: id, request)])
            return scene.replies[request]
        }
        #expect(replies == [.done, .notFound])
    }

    @Test func `an override that is replaced by an ordinary silence gives the shift back`() {
        var scene = EngineScene(.rotating())
        let id = scene.set(.override(by: "two", 0...200), at: 0)
        #expect(scene.participants(at: 100) == ["two"])
        scene.set(SilenceDraft("A", 0...200, id: id), at: 10)
        #expect(scene.participants(at: 100) == ["one"])
    }

    @Test
    func `an alert that is taken off the list of an acknowledgement escalates without waiting for a flush`() {
        let settings = Settings.onCall(steps: [.to("backup", after: 30)], route: { $0.groupBy = .all })
        var scene = EngineScene(settings, firing: "A", "B")
        func acknowledgement(of names: String...) -> SilenceDraft {
            let list = names.map { "\(Fingerprint(of: ["alertname": $0]))" }.joined(separator: ",")
            return SilenceDraft(
                "A|B", 20...900, ["amserver_ack": "true", SilenceAnnotation.alerts: list], id: "s")
        }
        scene.merge(acknowledgement(of: "A", "B"), at: 20)
        scene.merge(acknowledgement(of: "A"), at: 120)
        #expect(scene.pages(until: 122).contains { $0.hasSuffix("backup +B not acknowledged") })
    }

    @Test func `a silence still ends itself after older ones were deleted`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        (options.retention, options.maintenanceInterval) = (.seconds(60), .seconds(50))
        var scene = EngineScene(.onCall(), options: options)
        for _ in 0..<2 { scene.set(SilenceDraft("B", 0...5), at: 0) }
        let id = scene.set(SilenceDraft("A", 0...9_000, ["amserver_until_resolved": "1m"]), at: 0)
        scene.fire("A", at: 0)
        scene.resolve("A", at: 150)
        scene.advance(to: 220)
        #expect(scene.disk.silences.mapValues(\.endsAt) == [id: scene.wall(210)])
    }
}
