import AMCore
import AMText
import Testing

/// Edits by clients that know no annotations.
struct KeptAnnotationTests {
    private static func edit(_ id: String, _ pattern: String, _ span: ClosedRange<Int64>) -> SilenceDraft {
        var draft = SilenceDraft(pattern, span, id: id)
        draft.keepsAnnotations = true
        return draft
    }

    @Test(arguments: ["A|B", "A|B|C"]) func `an extended acknowledgement lets new alerts through`(
        pattern: String
    ) {
        var scene = EngineScene(.onCall(), firing: "A")
        let id = scene.acknowledge("A|B", 20...100)
        scene.fire("B", at: 25)
        scene.set(Self.edit(id, pattern, 20...5_000), at: 30)
        #expect(scene.pages(until: 900) == ["110 team ~A+B new alerts added"])
    }

    @Test(arguments: [("amserver_repeat", "tue"), ("amserver_until_resolved", "5m")], ["A", "A|B"])
    func `a silence keeps the server's annotations and loses the others`(
        kept: (String, String), pattern: String
    ) {
        var scene = EngineScene(.onCall())
        let id = scene.set(SilenceDraft("A", 100...600, [kept.0: kept.1, "ticket": "42"]), at: 0)
        let edited = scene.set(Self.edit(id, pattern, 100...700), at: 10)
        #expect(scene.disk.silences[edited]?.annotations == [kept.0: kept.1])
        #expect((edited == id) == (pattern == "A"))
    }

    private static let kinds: [LabelSet] = [
        SilenceDraft.acknowledging, ["amserver_repeat": "tue"], ["amserver_until_resolved": "5m"],
    ]

    /// A silence with these annotations whose start is in second 20, because a user has expired it then. A series
    /// is cancelled while it is pending: once it begins, its annotation moves to the next occurrence.
    private static func expired(_ annotations: LabelSet, in scene: inout EngineScene) -> String {
        let id = scene.set(SilenceDraft("A", 100...600, annotations), at: 20)
        scene.expire(id, at: 20.5)
        #expect(scene.disk.silences[id]?.annotations[annotations.labels[0].name] != nil)
        return id
    }

    @Test(arguments: kinds, [19, 21, 60, 3_000] as [Int64])
    func `an expired silence that is recreated with another start is an ordinary one`(
        annotations: LabelSet, start: Int64
    ) throws {
        var scene = EngineScene(.onCall(), firing: "A")
        let id = Self.expired(annotations, in: &scene)
        let newID = scene.set(Self.edit(id, "A", start...4_000), at: 60)
        let new = try #require(scene.disk.silences[newID])
        #expect(new.annotations == [:] && new.startsAt == scene.wall(Double(max(start, 60))))
        #expect(scene.disk.silences.count == 2)
    }

    @Test func `an acknowledgement that has run out can be recreated while no alert fires`() {
        var scene = EngineScene(.onCall(), firing: "A")
        let id = scene.acknowledge("A", 20...50)
        let newID = scene.set(Self.edit(id, "B", 60...4_000), at: 60)
        #expect(scene.disk.silences[newID]?.annotations == [:])
    }

    @Test(arguments: kinds, [20, 20.9])
    func `an edit that is saved after the end keeps the annotations`(annotations: LabelSet, start: Double) {
        var scene = EngineScene(.onCall(), firing: "A")
        var edit = Self.edit(Self.expired(annotations, in: &scene), "A", 20...4_000)
        edit.startsAt = scene.wall(start)
        scene.set(edit, at: 60)
        let name = annotations.labels[0].name
        #expect(scene.disk.silences.values.contains { $0.id != edit.id && $0.annotations[name] != nil })
    }

    @Test(
        arguments: [(kinds[0], 20), (kinds[1], 100), (kinds[2], 20), (kinds[2], 100)] as [(LabelSet, Int64)])
    func `an active or pending silence keeps them with another start`(annotations: LabelSet, start: Int64) {
        var scene = EngineScene(.onCall(), firing: "A")
        let id = scene.set(SilenceDraft("A", start...600, annotations), at: 20)
        let newID = scene.set(Self.edit(id, "A", 200...4_000), at: 60)
        #expect(scene.disk.silences[newID]?.annotations[annotations.labels[0].name] != nil)
    }

    @Test func `an expired override is recreated as an override`() {
        var scene = EngineScene(.rotating())
        let id = scene.set(.override(by: "two", 20...50), at: 20)
        var edit = SilenceDraft.override(by: "", 60...200, id: id)
        (edit.annotations, edit.keepsAnnotations) = ([:], true)
        scene.set(edit, at: 60)
        #expect(scene.participants(at: 55, 70) == ["one", "two"])
    }
}
