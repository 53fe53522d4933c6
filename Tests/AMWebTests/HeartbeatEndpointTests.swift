import AMCore
import AMMessages
import AMText
import AMWeb
import Testing

struct HeartbeatEndpointTests {
    private static let path = "/api/amserver/v1/heartbeats"
    private static let heartbeats = "heartbeats: [{name: backup, timeout: 25h}, {name: cron, timeout: 1m}]"
    private static let reader = AccessScene.Person.bearer("karma")
    private static let sender = AccessScene.Person.bearer("new")

    private static func text(_ response: HTTPResponse) -> String {
        String(decoding: bytes(response), as: UTF8.self)
    }

    @Test(arguments: [[], ["--web.read-only"]])
    func `a sender's token beats, and the list and the metrics show it`(flags: [String]) throws {
        var scene = try AccessScene(policy: Self.heartbeats, flags: flags)
        #expect(scene.ask(Self.sender, "POST", Self.path + "/backup", "any body").status == 204)
        scene.server.pass(.minutes(2))
        let list = """
            [{"name":"backup","lastSeen":"2026-11-21T08:00:00.500Z","deadline":"2026-11-22T09:00:00.500Z",\
            "missing":false},{"name":"cron","lastSeen":null,"deadline":"2026-11-21T08:01:00.500Z",\
            "missing":true}]

            """
        #expect(Self.text(scene.ask(Self.reader, "GET", Self.path)) == list)
        let lines = Self.text(scene.ask(Self.reader, "GET", "/metrics")).split(separator: "\n")
        let metrics = [
            #"amserver_heartbeat_last_seen_timestamp_seconds{heartbeat="backup"} 1.795248e+09"#,
            #"amserver_heartbeat_last_seen_timestamp_seconds{heartbeat="cron"} 0"#,
            #"amserver_heartbeat_missing{heartbeat="backup"} 0"#,
            #"amserver_heartbeat_missing{heartbeat="cron"} 1"#,
        ]
        #expect(lines.filter { $0.hasPrefix("amserver_heartbeat") }.map(String.init) == metrics)
        #expect(try scene.bootstrap(Self.reader, "features")?.contains("heartbeats") == true)
    }

    @Test func `a job that can only fetch a URL beats too`() throws {
        var scene = try AccessScene(policy: Self.heartbeats)
        let response = scene.ask(Self.sender, "GET", Self.path + "/cron")
        #expect(response.status == 204 && response.headers["Cache-Control"] == "no-store")
        #expect(Self.text(scene.ask(Self.reader, "GET", Self.path)).contains(#""cron","lastSeen":"2026"#))
    }

    @Test func `a beat is refused with its cause`() throws {
        var scene = try AccessScene(policy: Self.heartbeats)
        #expect(scene.ask(Self.reader, "POST", Self.path + "/backup").status == 403)
        #expect(scene.ask(Self.reader, "GET", Self.path + "/backup").status == 403)
        let page = Self.sender.with("Sec-Fetch-Site", "cross-site")
        #expect(scene.ask(page, "GET", Self.path + "/backup").status == 403)
        let unknown = scene.ask(Self.sender, "POST", Self.path + "/restore")
        #expect(unknown.status == 404)
        #expect(Self.text(unknown) == #""no heartbeat is named \"restore\"""# + "\n")
        scene.server.take(.journal(failure: "the disk is full"))
        #expect(scene.ask(Self.sender, "POST", Self.path + "/backup").status == 503)
    }
}
