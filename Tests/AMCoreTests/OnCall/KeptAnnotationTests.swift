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
}
