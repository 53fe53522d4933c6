import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import AMWeb
import Testing

struct InboundEndpointTests {
    private static let path = "/api/amserver/v1/inbound/"
    private static let sender = AccessScene.Person.bearer("new")
    private static let reader = AccessScene.Person.bearer("karma")
    private static let down = #"[{"name": "A"}]"#
    private static let up = #"[{"name": "A", "status": "up"}]"#

    private static func scene(key: String = "k") throws -> AccessScene {
        var scene = try AccessScene(
            policy: """
                inbound_webhooks:
                - {name: up, for_each: ., labels: {a: '{{ .name }}'}, resolved: '{{ eq .status "up" }}', lasts: 2h}
                """)
        let zones = ZoneDatabase { _ in nil }
        let loaded = try ConfigurationLoader<any Integration>(
            catalogue: .known, environment: DecodingEnvironment(dialect: .fallback, zones: zones)
        ).load(Array(scene.server.file.utf8), directory: ".")
        scene.server.configuration.inboundWebhooks = try InboundWebhook.all(of: loaded, zones: zones)
        var settings = loaded.settings
        settings.ackKeys = try AckKeys(file: Array(String(repeating: key, count: 32).utf8))
        scene.server.take(.reload(settings, generation: 1))
        return scene
    }

    private static func alerts(_ scene: inout AccessScene) throws -> [JSONValue] {
        try JSONValue(parsing: bytes(scene.ask(reader, "GET", "/api/v2/alerts"))).array ?? []
    }

    private static func signedURL(_ scene: inout AccessScene) throws -> String {
        let response = scene.ask(sender, "GET", "/api/amserver/v1/inbound-url?name=up")
        return try #require(try JSONValue(parsing: bytes(response))["url"]?.string)
    }

    private static func rejections(_ scene: inout AccessScene) -> [Substring] {
        text(scene.ask(reader, "GET", "/metrics")).split(separator: "\n")
            .filter { $0.hasPrefix("amserver_inbound_refused_total") && !$0.hasSuffix(" 0") }
            .map { $0.drop { $0 != "{" } }
    }

    @Test func `a second post keeps the start and moves the end, and a recovery ends the alert`() throws {
        var scene = try Self.scene()
        var times: [[String?]] = []
        for body in [Self.down, Self.down, Self.up, Self.down] {
            #expect(scene.ask(Self.sender, "POST", Self.path + "up", body).status == 200)
            times.append(
                try Self.alerts(&scene).flatMap { [$0["startsAt"], $0["endsAt"]] }.map {
                    $0?.string.map { String($0.dropFirst(11).prefix(5)) }
                })
            scene.server.pass(.minutes(90))
        }
        #expect(times == [["08:00", "10:00"], ["08:00", "11:30"], [], ["12:30", "14:30"]])
    }

    @Test func `nothing of a refused body is taken, and it is logged, counted and shown`() throws {
        var scene = try Self.scene()
        let body = #"[{"name": "A"}, {"note": \#(String(repeating: "[", count: 3_000))"#
        let response = scene.ask(Self.sender, "POST", Self.path + "up", body)
        #expect(response.status == 400 && text(response).contains("cannot be read as JSON"))
        #expect(scene.ask(Self.sender, "POST", Self.path + "other", Self.down).status == 404)
        #expect(try Self.alerts(&scene) == [])
        #expect(
            scene.server.log.contains { $0.fields.contains(LogField("body", String(body.prefix(2_048)))) })
        #expect(
            Self.rejections(&scene) == [#"{reason="body",webhook="up"} 1"#, #"{reason="name",webhook=""} 1"#])
        let shown = scene.server.http.rejectedBodies.warnings(at: scene.server.now.steady)
        #expect(shown.count == 2 && shown[1].contains(#"webhook "up" were rejected"#))
        #expect(scene.server.http.rejectedBodies.warnings(at: scene.server.now.steady + .hours(1)) == [])
    }

    @Test func `a signed URL needs no credentials, and ends with its key`() throws {
        var (scene, rotated) = (try Self.scene(), try Self.scene(key: "m"))
        let url = try Self.signedURL(&scene)
        #expect(url.hasPrefix("/inbound/"))
        #expect(scene.ask(AccessScene.Person(), "POST", url, Self.down).status == 200)
        #expect(try Self.alerts(&scene).count == 1)
        #expect(rotated.ask(AccessScene.Person(), "POST", url, Self.down).status == 403)
        #expect(Self.rejections(&rotated) == [#"{reason="signature",webhook="up"} 1"#])
    }

    @Test func `no other spelling of a token passes, and a flood of them is logged only in part`() throws {
        var scene = try Self.scene()
        let url = try Self.signedURL(&scene)
        let letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
        for wrong in letters.map({ url.dropLast() + String($0) }) where wrong != url {
            #expect(scene.ask(AccessScene.Person(), "POST", String(wrong), Self.down).status == 403)
        }
        #expect(scene.server.log.count { $0.message.hasPrefix("Rejected an inbound") } == 5)
    }

    @Test func `PUT is taken, and another method is counted`() throws {
        var scene = try Self.scene()
        let url = try Self.signedURL(&scene)
        for target in [url, Self.path + "up"] {
            #expect(scene.ask(Self.sender, "PUT", target + "?note=a;97%", Self.down).status == 200)
            #expect(scene.ask(Self.sender, "GET", target).status == 405)
        }
        #expect(scene.ask(AccessScene.Person(), "GET", "/inbound/wrong").status == 405)
        #expect(
            Self.rejections(&scene) == [
                #"{reason="method",webhook="up"} 2"#, #"{reason="signature",webhook=""} 1"#,
            ])
    }

    @Test func `a published path takes a large body only with the right signature`() throws {
        var scene = try Self.scene()
        let targets = [
            try Self.signedURL(&scene), "/api/v2/alerts", "/inbound/x", "//inbound/x/y?z", "/ack/x/call",
        ]
        let policies = targets.map {
            scene.server.app.bodyPolicy(of: HTTPRequest("POST", $0)) { scene.server.context }
        }
        #expect(policies == [.read, .read, .skip, .skip, .readAtMost(64 << 10)])
    }

    @Test func `to ask for a URL without the right loses no alert`() throws {
        let app = try Self.scene().server.app
        #expect(!app.match(HTTPRequest("GET", "/api/amserver/v1/inbound-url")).isFromSender)
        #expect(app.match(HTTPRequest("POST", Self.path + "up")).isFromSender)
    }
}
