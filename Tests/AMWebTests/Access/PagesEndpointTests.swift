import AMCore
import AMMessages
import AMText
import AMWeb
import Testing

struct PagesEndpointTests {
    private typealias Scene = TeamsScene

    private static func body(_ changes: [String: String] = [:]) -> String {
        let members = ["requestID": "1", "receiver": "db", "summary": "Help", "createdBy": "boss"].merging(
            changes
        ) { $1 }
        return String(decoding: JSONObject(sorting: members.map { ($0.key, $0.value) }).body(), as: UTF8.self)
    }

    /// - Returns: The path of the page.
    private static func page(_ scene: inout Scene, as person: Scene.Person, _ changes: [String: String] = [:])
        throws -> String
    {
        let response = try JSONValue(parsing: bytes(scene.ask(person, "POST", "pages", body(changes))))
        return "pages/" + (try #require(response["id"]?.string))
    }

    @Test(arguments: [
        ("{matchers: [team=db], receiver: db}", "severity=critical team=db"),
        (#"{matchers: ['team=~"db|cache"', env!=test], receiver: db}"#, "severity=critical team=db"),
        (
            #"{matchers: ['service=~"pg-[0-9]+"', 'team=~".+"'], receiver: db}"#,
            "service=pg-0 severity=critical team=manual"
        ),
        (
            "{matchers: [team=db], routes: [{matchers: [severity=page], receiver: db}]}",
            "severity=page team=db"
        ),
        ("{matchers: [severity=critical], receiver: web}, {matchers: [team=db], receiver: db}", "team=db"),
        (
            #"{matchers: [team=cache]}, {matchers: ['team=~"cache|db"'], receiver: db}"#,
            "severity=critical team=db"
        ),
        (
            "{matchers: [env!=live]}, {matchers: [team=db], receiver: db}",
            "env=live severity=critical team=db"
        ),
        ("{receiver: db, routes: [{matchers: [severity!=high], receiver: chat}]}", "severity=high"),
        (
            "{matchers: [severity=warning], receiver: db}, {matchers: [severity=critical], receiver: db}",
            "severity=critical"
        ),
        (
            "{matchers: [a=1], receiver: db, mute_time_intervals: [weekend]}, {matchers: [a=2], receiver: db}",
            "a=2 severity=critical"
        ),
        (
            "{matchers: [a=1], receiver: web, continue: true}, {matchers: [a=1], receiver: db}, {matchers: [a=2], receiver: db}",
            "a=2 severity=critical"
        ),
        (
            "{matchers: [alertname=Disk], receiver: db}, {matchers: [amserver_on_call=db], receiver: db}",
            "severity=critical"
        ),
    ])
    func `the derived labels page the schedule and nobody else`(routes: String, labels: String) throws {
        var scene = try Scene(routes: routes)
        let derived = try scene.get(Scene.support, "pages/preview?receiver=db")["labels"]?.object ?? []
        #expect(
            derived.map { "\($0.0)=\($0.1.string ?? "")" }.filter {
                !$0.hasPrefix("alertname") && !$0.hasPrefix("amserver")
            }.joined(separator: " ") == labels)
        _ = try Self.page(&scene, as: Scene.support)
        #expect(scene.deliver(for: .seconds(2)) == ["db-1"])
    }

    @Test(arguments: [
        (Scene.routes, "db-backup", "db-2", false), (Scene.routes, "db-1", "db-1", false),
        (Scene.routes, "web-2", "web-2", true), (Scene.routes, "db-lead", "db-lead", true),
        ("{matchers: [alertname=Disk], receiver: db}", "db", "db-1", false),
        ("{matchers: [alertname=Disk], receiver: db-lead}", "db-lead", "db-lead", true),
        ("{matchers: [team=db]}, {matchers: [team=db], receiver: db}", "db", "db-1", false),
    ])
    func `a target without a usable route is paged, and nobody else`(
        routes: String, target: String, person: String, isOffDuty: Bool
    ) throws {
        var scene = try Scene(routes: routes)
        let path = try Self.page(&scene, as: Scene.support, ["receiver": target])
        #expect(scene.deliver(for: .seconds(2)) == [person])
        let status = try scene.get(Scene.support, path)
        #expect(status["state"]?.string == "delivered")
        #expect(status["labels"]?["severity"]?.string == "critical")
        #expect((status["notOnCall"]?.bool == true) == isOffDuty)
    }

    @Test(arguments: [("db-backup", 200), ("db-2", 200), ("db-lead", 403)])
    func `only a team that may override the schedule answers a page on an implicit route`(
        target: String, status: Int
    ) throws {
        var scene = try Scene()
        let path = try Self.page(&scene, as: Scene.support, ["receiver": target])
        let alike = "alertname=ManualPage,amserver_on_call=\(target)"
        let exact = "\(alike),__amserver_page__=\(path.dropFirst("pages/".count))"
        let ack = #","annotations":{"amserver_ack":"true"}"#
        for person in [Scene.developer, Scene.support] {
            #expect(try scene.access.silence(person, exact, ack).status == 403)
        }
        let escalate = "alerts/escalate?filter=alertname=ManualPage"
        #expect(scene.ask(Scene.developer, "POST", escalate, "{}").status == 403)
        #expect((scene.ask(Scene.dba, "GET", escalate).status == 403) == (status == 403))
        #expect(try scene.access.silence(Scene.dba, exact).status == 403)
        #expect(try scene.access.silence(Scene.dba, alike, ack).status == 403)
        #expect(try scene.access.silence(Scene.dba, exact, comment: "On it", ack).status == status)
        #expect(scene.ask(Scene.developer, "DELETE", path).status == 403)
        #expect(scene.ask(Scene.dba, "DELETE", path).status == status)
        scene.deliver(for: .minutes(4))
        #expect(
            try scene.get(Scene.support, path)["acknowledgementComment"]?.string
                == (status == 200 ? "On it" : nil))
    }

    @Test(arguments: [
        ("{matchers: [team=db], receiver: db}", "web", "no route or escalation step reaches"),
        ("{matchers: [team=db], receiver: db}", "web-1", "a route must reach it"),
        (Scene.routes, "chat", "has the setting user"), (Scene.routes, "typo", "no receiver has this name"),
    ])
    func `a page to anything else is refused with the cause`(
        routes: String, schedule: String, cause: String
    ) throws {
        var scene = try Scene(routes: routes)
        #expect(
            text(scene.ask(Scene.support, "POST", "pages", Self.body(["receiver": schedule]))).contains(cause)
        )
        #expect(scene.access.server.value.view().alertCount == 0)
    }

    @Test(arguments: [
        ("summary", " \n", "must not be empty"),
        ("summary", String(repeating: "ä", count: 501), "(limit: 500)"),
        ("summary", "a\u{1B}[2J", "control characters"), ("link", "javascript:alert(1)", "http or https"),
        ("link", "//host/", "http or https"), ("link", "https://", "http or https"),
        ("link", "https://host/a> <!channel", "http or https"), ("requestID", "", "requestID must be"),
        ("labels", "team=web", #"no field \"labels\""#),
    ])
    func `a bad field is refused`(field: String, value: String, cause: String) throws {
        var scene = try Scene()
        let response = scene.ask(Scene.support, "POST", "pages", Self.body([field: value]))
        #expect(response.status == 400)
        #expect(text(response).contains(cause))
    }

    @Test(arguments: [(0, "dev@example.org"), (1, "token:support"), (2, "boss (not signed in)")])
    func `the sender is the authenticated identity`(index: Int, name: String) throws {
        var scene = try Scene()
        _ = try Self.page(
            &scene, as: [Scene.developer, Scene.support, Scene.Person()][index],
            ["summary": "a\n b", "link": "HTTPS://host/?a=1"])
        let view = scene.access.server.value.view()
        let annotations = StoredPage.all(in: view.alerts, view.labels).map(
            \.alert.annotationsAndURL.annotations)
        #expect(annotations == [["summary": "a b", "description": "Paged by \(name).\nHTTPS://host/?a=1"]])
    }

    @Test func `a sender follows a page that the other team acknowledges`() throws {
        var scene = try Scene()
        let path = try Self.page(&scene, as: Scene.support)
        #expect(try scene.get(Scene.support, path)["state"]?.string == "pending")
        scene.deliver(for: .seconds(1), .failed(text: "host is down", retry: true, reason: .other))
        #expect(try scene.get(Scene.support, path)["state"]?.string == "failing")
        #expect(!text(scene.ask(Scene.support, "GET", path)).contains("host is down"))
        #expect(text(scene.ask(Scene.dba, "GET", path)).contains("host is down"))
        scene.deliver(for: .seconds(2))
        #expect(try scene.get(Scene.support, path)["state"]?.string == "delivered")
        _ = try scene.access.silence(Scene.dba, "team=db", #","annotations":{"amserver_ack":"true"}"#)
        #expect(
            try scene.get(Scene.support, "pages")["pages"]?[0]?["acknowledgedBy"]?.string == "dba@example.org"
        )
    }

    @Test func `the right page resolves only a page of the same login`() throws {
        var scene = try Scene()
        let (nobody, namesake) = (Scene.Person(), Scene.Person.proxied("token:support"))
        let paths = try [Scene.support, nobody].map { try Self.page(&scene, as: $0) }
        let refused = [nobody, namesake, Scene.developer].flatMap { person in
            paths.map { scene.ask(person, "DELETE", $0 + "?createdBy=boss").status }
        }
        #expect(Set(refused) == [403])
        #expect(scene.ask(namesake, "GET", paths[0]).status == 404)
        #expect(scene.ask(Scene.support, "DELETE", paths[0]).status == 200)
        #expect(scene.ask(Scene.dba, "DELETE", paths[1]).status == 200)
        #expect(try scene.get(Scene.support, paths[0])["resolvedBy"]?.string == "token:support")
    }

    @Test func `a request ID makes one page, and cannot be used for another`() throws {
        var scene = try Scene()
        #expect(try Self.page(&scene, as: Scene.support) == Self.page(&scene, as: Scene.support))
        #expect(scene.ask(Scene.support, "POST", "pages", Self.body(["receiver": "web"])).status == 409)
        #expect(scene.access.server.value.view().alertCount == 1)
    }

    @Test func `a new name does not lift the rate limit of callers without credentials`() throws {
        var scene = try Scene()
        let statuses = (0...ManualPage.maxPerWindow).map {
            scene.ask(
                Scene.Person(), "POST", "pages", Self.body(["requestID": "\($0)", "createdBy": "name \($0)"])
            ).status
        }
        #expect(statuses.suffix(2) == [200, 429])
    }

    /// It is Saturday. db-1 is on call, db-2 is the backup, and web-2 is off call.
    @Test(arguments: [
        ("owner=me, severity=warning", "db-1", true), ("owner=me", "db-2", true),
        ("severity=critical", "db-1", true),
        ("severity!=info", "db-1", true), ("alertname=~.+, owner=me", "db-1", true),
        ("owner=me", "web-2", false),
        ("alertname=ManualPage", "db-1", false), ("amserver_on_call=~db-.*", "db-1", false),
    ])
    func `office hours hold no page to a person on call, unless the route names pages`(
        matchers: String, person: String, isPaged: Bool
    ) throws {
        var scene = try Scene(
            routes: Scene.routes
                + ", {matchers: [\(matchers)], receiver: \(person), mute_time_intervals: [weekend]}")
        _ = try Self.page(&scene, as: Scene.support, ["receiver": person])
        #expect(scene.deliver(for: .seconds(2)) == (isPaged ? [person] : []))
    }

    @Test func `a person's route is used while it is not muted`() throws {
        var scene = try Scene(
            routes: Scene.routes
                + ", {matchers: [owner=me], receiver: db-1, active_time_intervals: [weekend]}")
        #expect(
            try scene.get(Scene.support, "pages/preview?receiver=db-1")["labels"]?["owner"]?.string == "me")
    }

    @Test func `the preview names a time interval and its end`() throws {
        var scene = try Scene(routes: "{receiver: db, mute_time_intervals: [weekend]}")
        let preview = try scene.get(Scene.support, "pages/preview?receiver=db")
        #expect(preview["obstacles"]?[0]?["until"]?.string == "2026-11-23T00:00:00.000Z")
        #expect(preview["obstacles"]?[0]?["outlastsPage"]?.bool == true)
        #expect(preview["forecast"]?.array?.count == 0)
        scene.access.server.pass(.hours(17))
        let later = try scene.get(Scene.support, "pages/preview?receiver=db")
        #expect(later["forecast"]?[0]?["at"]?.string?.hasPrefix("2026-11-23T00:0") == true)
    }
}
