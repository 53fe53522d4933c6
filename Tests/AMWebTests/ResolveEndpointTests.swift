import AMCore
import AMMessages
import AMText
import Testing

struct ResolveEndpointTests {
    private static let path = "/api/amserver/v1/alerts/resolve"
    private static let minutes: [String: Int64] = ["db": 60, "web": 60, "cache": 4, "batch": 20]

    private static func id(_ team: String) -> String { "\"\(Fingerprint(of: ["team": team]))\"" }

    private static func scene(flags: [String] = []) throws -> AccessScene {
        var scene = try AccessScene(flags: flags)
        let now = scene.server.now.wall
        let alerts = minutes.map { PlainAlert(labels: ["team": $0], endsAt: now + .minutes($1)) }
        scene.server.take(.alerts(AlertBatch(alerts: alerts, now: now), RequestID(number: 0)))
        return scene
    }

    private static func body(_ teams: String...) -> String {
        #"{"createdBy": "posted", "fingerprints": [\#(teams.map(id).joined(separator: ","))]}"#
    }

    private static func authors(_ scene: AccessScene) -> [String] {
        let all = scene.server.value.view().alerts
        return all.indices.compactMap { all[$0] }.filter {
            $0.times.isResolved(at: scene.server.now.wall)
        }
        .map { $0.annotationsAndURL.annotations[EndAnnotation.author] ?? "" }.sorted()
    }

    @Test func `it ends what nobody will repeat, in the name of the caller`() throws {
        var scene = try Self.scene()
        let response = scene.ask(
            .proxied("dba", "db"), "POST", Self.path, Self.body("db", "cache", "unknown"))
        #expect(text(response) == #"{"resolved":[\#(Self.id("db"))],"repeated":[\#(Self.id("cache"))]}\#n"#)
        #expect(scene.ask(.bearer("karma"), "POST", Self.path, Self.body("db", "web")).status == 200)
        #expect(Self.authors(scene) == ["dba", "posted (token:karma)"])
    }

    @Test func `an alert that ends in 20 minutes is resolved with a note, but has no button`() throws {
        var scene = try Self.scene()
        let explained = scene.ask(.bearer("karma"), "GET", "/api/amserver/v1/explain?filter=team%3Dbatch")
        #expect(text(explained).contains("batch"))
        #expect(!text(explained).contains("resolvable"))
        let response = scene.ask(.bearer("karma"), "POST", Self.path, Self.body("batch"))
        let id = Self.id("batch")
        #expect(text(response) == #"{"resolved":[\#(id)],"repeated":[],"mayRepeat":[\#(id)]}\#n"#)
        #expect(Self.authors(scene) == ["posted (token:karma)"])
    }

    @Test func `without the right to silence each alert, none ends`() throws {
        var (scene, readOnly) = (try Self.scene(), try Self.scene(flags: ["--web.read-only"]))
        #expect(scene.ask(.proxied("dba", "db"), "POST", Self.path, Self.body("db", "web")).status == 403)
        // That grant needs the label env.
        #expect(scene.ask(.proxied("developer", "web"), "POST", Self.path, Self.body("web")).status == 403)
        #expect(readOnly.ask(.bearer("karma"), "POST", Self.path, Self.body("db")).status == 403)
        #expect(Self.authors(scene) + Self.authors(readOnly) == [])
    }

    @Test(arguments: [
        ("", "fingerprints"), (#""x""#, "fingerprints"), (id("db"), "createdBy"),
        (Array(repeating: id("db"), count: 501).joined(separator: ","), "1 to 500"),
    ])
    func `a wrong body names its fault`(list: String, cause: String) throws {
        var scene = try Self.scene()
        let response = scene.ask(.bearer("karma"), "POST", Self.path, #"{"fingerprints": [\#(list)]}"#)
        #expect(response.status == 400 && text(response).contains(cause))
    }
}
