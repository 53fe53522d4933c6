import AMCore
import AMText
import Testing

/// Which overrides are accepted, and what edits, peers and reloads do to them.
struct OverrideChangeTests {
    private static func changed(_ change: (inout SilenceDraft) -> Void) -> SilenceDraft {
        var draft = SilenceDraft.override(by: "two", 0...100)
        change(&draft)
        return draft
    }

    private static let refused: [(SilenceDraft, String)] = [
        (changed { $0.matchers[0].op = .regexp }, "its matchers must be"),
        (changed { $0.matchers[0].op = .notEqual }, "its matchers must be"),
        (changed { $0.matchers += $0.matchers }, "its matchers must be"),
        (changed { $0.matchers.append(.init(name: "job", value: "db", op: .equal)) }, "its matchers must be"),
        (
            changed { $0.annotations = ["amserver_override": "two", "amserver_repeat": "mon"] },
            "amserver_repeat: an override cannot"
        ),
        (
            changed { $0.annotations = ["amserver_override": "two", "amserver_ack": "true"] },
            "amserver_ack: an override cannot"
        ),
        (.override(by: "two", of: "team", 0...100), "\"team\" is not an on-call receiver"),
        (.override(by: "two", for: "backup", 0...100), "\"backup\" is not a participant of \"rota\""),
        (.override(by: "two", of: nil, for: "backup", 0...100), "\"backup\" is not a participant of any"),
        (.override(by: "", 0...100), "\"\" is not a receiver"),
        (.override(by: "second", 0...100), "\"second\" has no integrations"),
        (.override(by: "backup", 0...100), "no route reaches \"backup\""),
    ]

    @Test(arguments: refused) func `a wrong override is refused with its cause`(
        draft: SilenceDraft, text: String
    ) {
        var scene = EngineScene(.rotating())
        #expect(scene.set(draft, at: 0).contains(text))
        #expect(scene.disk.silences.isEmpty)
    }

    @Test func `the policy for silences does not apply`() {
        var (settings, policy) = (Settings.rotating(), SilencePolicy())
        (policy.maxDuration, policy.requiredLabels) = (.seconds(1), ["alertname"])
        settings.silencePolicy = policy
        var scene = EngineScene(settings)
        scene.set(.override(by: "two", 0...100), at: 0)
        #expect(scene.participants(at: 0) == ["two"])
    }

    /// One override that was posted, with its ID, and copies of it from a peer.
    private static func scene(overrides count: Int) -> (scene: EngineScene, id: String) {
        var scene = EngineScene(.rotating())
        let id = scene.set(.override(by: "two", 0...100), at: 0)
        let copies = (1..<count).compactMap { number in
            var copy = scene.disk.silences[id]
            copy?.id = "\(number)"
            return copy
        }
        scene.turn([
            .mesh(
                PeerState(decoding: ClusterSnapshot(silences: copies, entries: []).encoded()), isJoin: false)
        ])
        return (scene, id)
    }

    @Test func `an on-call receiver has at most 1,000 overrides, which can still be changed`() {
        let (full, id) = Self.scene(overrides: 1_000)
        var scene = full
        #expect(scene.set(.override(by: "two", 0...100), at: 1).contains("(limit: 1000)"))
        #expect(scene.set(.override(by: "two", 0...200, id: id), at: 1) == id)
        #expect(UUIDText.isValid(scene.set(.override(by: "team", of: "second", 0...100), at: 1)))
    }

    @Test func `overrides that have ended leave their room to a new one`() {
        var (scene, id) = Self.scene(overrides: 2_500)
        scene.merge(.override(by: "two", 0...140, id: id), at: 10)
        scene.set(.override(by: "team", 150...300), at: 150)
        #expect(scene.participants(at: 50, 120, 150) == ["two", "two", "team"])
        #expect(scene.value.view().settings.schedule(named: "rota")?.overrides.count == 2_000)
    }

    @Test func `another stand-in makes a new silence, so that the past stays`() {
        var scene = EngineScene(.rotating(), firing: "A")
        let id = scene.set(.override(by: "two", 20...200), at: 20)
        #expect(scene.set(.override(by: "team", 20...200, id: id), at: 50) != id)
        #expect(scene.participants(at: 20, 50) == ["two", "team"])
        #expect(scene.pages(until: 190) == ["20 two +A first notification", "50 team +A first notification"])
    }

    @Test func `a client that knows no annotations extends it, and pages nobody`() {
        var scene = EngineScene(.rotating(), firing: "A")
        let id = scene.set(.override(by: "two", 20...100), at: 20)
        var edit = SilenceDraft.override(by: "", 20...9_000, id: id)
        (edit.annotations, edit.keepsAnnotations, edit.startsAt) = ([:], true, scene.wall(20.9))
        #expect(scene.set(edit, at: 50) == id)
        #expect(scene.pages(until: 290) == ["20 two +A first notification"])
    }

    @Test func `such a client cannot turn it into a silence of alerts`() {
        var scene = EngineScene(.rotating())
        var edit = SilenceDraft("A", 0...100, id: scene.set(.override(by: "two", 0...100), at: 0))
        edit.keepsAnnotations = true
        #expect(scene.set(edit, at: 10).contains("its matchers must be"))
    }

    @Test func `an edit that has lost the annotation is refused`() {
        var scene = EngineScene(.rotating())
        var edit = SilenceDraft.override(by: "", 0...200, id: scene.set(.override(by: "two", 0...100), at: 0))
        edit.annotations = [:]
        #expect(scene.set(edit, at: 10).contains("to end it, expire it"))
        #expect(scene.participants(at: 50) == ["two"])
    }

    @Test func `an edit at an original that has lost the annotation keeps the override, also on disk`() {
        var scene = EngineScene(.rotating(), firing: "A")
        var edit = SilenceDraft.override(
            by: "", 20...200, id: scene.set(.override(by: "two", 20...100), at: 20))
        edit.annotations = [:]
        scene.merge(edit, at: 50)
        #expect(scene.disk.silences[edit.id]?.annotations == ["amserver_override": "two"])
        #expect(scene.pages(until: 290) == ["20 two +A first notification", "200 one +A first notification"])
    }

    @Test(arguments: [
        (SilenceDraft.override(by: "backup", 0...100, id: "7"), "The override 7 is ignored"),
        (changed { ($0.id, $0.annotations) = ("7", [:]) }, "The silence 7 has the matchers of an override"),
    ])
    func `what a peer has not checked is ignored, and named until it ends`(draft: SilenceDraft, text: String)
    {
        var scene = EngineScene(.rotating())
        scene.merge(draft, at: 0)
        #expect(scene.participants(at: 50) == ["one"])
        #expect(scene.value.view().overrideWarnings(at: scene.wall(99)).map { $0.hasPrefix(text) } == [true])
        #expect(scene.value.view().overrideWarnings(at: scene.wall(100)) == [])
    }

    @Test func `with other matchers it is an ordinary silence, which can be edited`() {
        var scene = EngineScene(.rotating(), firing: "A")
        scene.merge(SilenceDraft("A", 0...100, ["amserver_override": "two"], id: "7"), at: 0)
        var edit = SilenceDraft("A", 0...200, id: "7")
        edit.keepsAnnotations = true
        #expect(scene.set(edit, at: 50) == "7")
        #expect(scene.pages(until: 290, after: 0) == ["210 one +A first notification"])
    }

    @Test func `a reload keeps it, and the file decides while the stand-in is out of reach`() {
        var scene = EngineScene(.rotating(), firing: "A")
        scene.set(.override(by: "team", 20...9_000), at: 20)
        scene.turn([.reload(.rotating(), generation: 1)])
        #expect(scene.participants(at: 30) == ["team"])
        var smaller = Settings.rotating()
        smaller.route.children = []
        scene.turn([.reload(smaller, generation: 2)])
        #expect(scene.participants(at: 30) == ["one"])
        #expect(scene.value.view().overrideWarnings(at: scene.wall(30)).count == 1)
    }

    @Test func `whoever the file names is paged at once when a reload removes the stand-in`() {
        var scene = EngineScene(.rotating(), firing: "A")
        scene.set(.override(by: "team", 0...9_000), at: 0)
        scene.advance(to: 50)
        var smaller = Settings.rotating()
        smaller.route.children = []
        scene.turn([.reload(smaller, generation: 1)])
        #expect(scene.pages(until: 290, after: 20) == ["50 one +A first notification"])
    }
}
