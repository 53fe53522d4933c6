import AMCore
import AMMessages
import AMText
import AMWeb
import Testing

/// Silences that are confined to a team's labels, and `silence_policy`.
struct SilenceRightsTests {
    private typealias Person = AccessScene.Person

    private let dba = Person.proxied("dba", "db")
    private let admin = Person.proxied("lead", "admins")
    private let acknowledgement = #","annotations":{"amserver_ack":"true"}"#

    @Test(arguments: [
        ("db", "team=db", true), ("db", #"{team=~"db|cache",alertname=~".+"}"#, true),
        ("db", #"{team=~".+",team="db"}"#, true), ("db", #"team=~"(db)""#, true),
        ("db", "alertname=A", false), ("db", "team=web", false), ("db", #"team=~"db|web""#, false),
        ("db", #"team=~"db.*""#, false), ("db", #"team=~"(?i)db""#, false), ("db", "team!=web", false),
        ("db", #"{team=~"db|",alertname="A"}"#, false), ("db", #"{team="",alertname="A"}"#, false),
        ("db", #"team!~"db""#, false), ("db", "Team=db", false),
        ("web", "{team=web,env=test}", true), ("web", "team=web", false),
        ("web", "{team=web,env=production}", false), ("web", "{team=web,env!=production}", false),
        ("db,web", "team=cache", true), ("db,web", "{team=web,env=test}", true), ("db,admins", "a=b", true),
    ])
    func `a silence must pin the labels of a grant`(groups: String, matchers: String, passes: Bool) throws {
        var scene = try AccessScene()
        let response = try scene.silence(.proxied("member", groups), matchers)
        #expect(response.status == (passes ? 200 : 403))
        #expect(text(response).contains("your silence permission is limited to {") == !passes)
        #expect(scene.silences.count == (passes ? 1 : 0))
    }

    @Test func `a team cannot take over, expire or give away a silence`() throws {
        var scene = try AccessScene()
        _ = try scene.silence(admin, "team=web")
        _ = try scene.silence(admin, "team=db")
        let before = scene.silences
        let own = try #require(before.first { $0.matcherSets[0][0].value == "db" }).id
        let foreign = try #require(before.first { $0.id != own }).id
        #expect(try scene.silence(dba, "team=db", #","id":"\#(foreign)""#).status == 403)
        #expect(try scene.silence(dba, "team=web", #","id":"\#(own)""#).status == 403)
        #expect(scene.ask(dba, "DELETE", "/api/v2/silence/" + foreign).status == 403)
        #expect(scene.silences == before)
        #expect(scene.ask(dba, "DELETE", "/api/v2/silence/" + own).status == 200)
    }

    @Test func `acknowledgements are confined too`() throws {
        var scene = try AccessScene()
        fire(2, in: &scene)
        #expect(try scene.silence(dba, "alertname=A", acknowledgement).status == 403)
        #expect(try scene.silence(dba, "team=db", acknowledgement).status == 200)
    }

    @Test(arguments: ["GET", "POST"], [false, true])
    func `a rejected escalation names the alert only to a caller who may read`(method: String, mayRead: Bool)
        throws
    {
        var scene = try AccessScene(
            rules: AccessScene.rules + "\n  - {to: [group:bots], can: [silence], matchers: [team=web]}")
        fire(1, in: &scene)
        let response = scene.ask(
            .proxied("member", mayRead ? "bots,web" : "bots"), method,
            "/api/amserver/v1/alerts/escalate?filter=alertname=A", method == "POST" ? "{}" : nil)
        #expect(response.status == 403 && text(response).contains("is outside of that"))
        #expect(["alertname", "instance", "db"].allSatisfy { text(response).contains($0) == mayRead })
    }

    @Test func `each set of matchers of a peer's silence must be confined`() throws {
        let team = try Matcher(name: "team", op: .equal, value: "db")
        let permission = SilencePermission(scopes: [[team]], bypassScopes: [])
        var silence = Silence(
            id: "x", matcherSets: [[.matcher(team)]], startsAt: .zero, endsAt: .zero, updatedAt: .zero,
            expiresAt: .zero)
        #expect(permission.rejection(of: silence, isStored: true) == nil)
        silence.matcherSets.append([SilenceMatcher(name: "team", op: .regexp, value: "db)|(?:.*")])
        #expect(permission.rejection(of: silence, isStored: true) != nil)
    }

    // The policy.

    private static let policy = """
        silence_policy:
          max_duration: 1d
          comment_pattern: 'OPS-[0-9]+'
          require_one_of: [alertname, instance]
          max_alerts: 2
        """

    /// Posts alerts named A of the team db, which end after a minute.
    private func fire(_ count: Int, in scene: inout AccessScene) {
        let end = (scene.server.now.wall + .minutes(1)).apiText()
        let alerts = (0..<count).map {
            #"{"labels":{"alertname":"A","team":"db","instance":"\#($0)"},"endsAt":"\#(end)"}"#
        }
        let person = scene.server.gate.rules == nil ? Person() : admin
        #expect(
            scene.ask(person, "POST", "/api/v2/alerts", "[\(alerts.joined(separator: ","))]").status == 200)
    }

    /// The status, and the key that a rejection names.
    private func outcome(_ response: HTTPResponse) -> String {
        response.status == 200
            ? "200" : "\(response.status) \(text(response).dropFirst().prefix { $0 != ":" })"
    }

    @Test func `the duration counts from the start, or from now if that is later`() throws {
        var scene = try AccessScene(rules: nil, policy: "silence_policy: {max_duration: 1d}")
        let refused = "400 silence_policy.max_duration"
        let cases: [(delay: GoDuration, duration: GoDuration, String)] = [
            (.zero, .hours(24), "200"), (.zero, .hours(24) + .seconds(1), refused),
            (.hours(48), .hours(24), "200"), (.hours(48), .hours(25), refused),
            (.hours(-10), .hours(34), "200"), (.hours(-10), .hours(35), refused),
        ]
        for (delay, duration, expected) in cases {
            #expect(outcome(try scene.silence(Person(), "a=b", for: duration, startingIn: delay)) == expected)
        }
        let repetition = #","annotations":{"amserver_repeat":"mon"}"#
        #expect(outcome(try scene.silence(Person(), "a=b", repetition)) == refused)
    }

    @Test(arguments: [
        ("instance=0", "see OPS-12.", "200"), (#"instance=~"0|1""#, "OPS-1", "200"),
        ("instance=0", "OPS-", "400 silence_policy.comment_pattern"),
        ("team=web", "OPS-1", "400 silence_policy.require_one_of"),
        (#"alertname=~"B.*""#, "OPS-1", "400 silence_policy.require_one_of"),
        ("alertname!=A", "OPS-1", "400 silence_policy.require_one_of"),
        ("alertname=A", "OPS-1", "400 silence_policy.max_alerts"),
    ])
    func `a refusal names its key`(matchers: String, comment: String, expected: String) throws {
        var scene = try AccessScene(rules: nil, policy: Self.policy)
        fire(3, in: &scene)
        #expect(outcome(try scene.silence(Person(), matchers, comment: comment)) == expected)
        #expect(scene.silences.count == (expected == "200" ? 1 : 0))
    }

    @Test func `alerts that have ended do not count`() throws {
        var scene = try AccessScene(rules: nil, policy: Self.policy)
        fire(3, in: &scene)
        scene.server.pass(.minutes(2))
        #expect(outcome(try scene.silence(Person(), "alertname=A", comment: "OPS-1")) == "200")
    }

    @Test func `only the duration of an acknowledgement is limited`() throws {
        var scene = try AccessScene(rules: nil, policy: Self.policy)
        fire(3, in: &scene)
        let long = try scene.silence(Person(), "team=db", for: .hours(25), acknowledgement)
        #expect(outcome(long) == "400 silence_policy.max_duration")
        #expect(outcome(try scene.silence(Person(), "team=db", acknowledgement)) == "200")
        // Without its annotation it would be a silence like any other.
        let change = #","annotations":{},"id":"\#(try #require(scene.silences.first).id)""#
        #expect(
            outcome(try scene.silence(Person(), "team=db", change)) == "400 silence_policy.comment_pattern")
    }

    @Test func `a silence from before the policy stays, and can be expired but not extended`() throws {
        var scene = try AccessScene(rules: nil)
        _ = try scene.silence(Person(), "team=db")
        let before = try #require(scene.silences.first)
        scene.server.file += Self.policy
        #expect(scene.ask(Person(), "POST", "/-/reload").status == 200)
        #expect(
            try scene.silence(Person(), "team=db", for: .hours(2), #","id":"\#(before.id)""#).status == 400)
        #expect(scene.silences == [before])
        #expect(scene.ask(Person(), "DELETE", "/api/v2/silence/" + before.id).status == 200)
    }

    @Test func `override lifts the policy within the matchers of its grant`() throws {
        var scene = try AccessScene(policy: Self.policy)
        let lead = Person.proxied("lead", "db,db-leads")
        #expect(try scene.silence(dba, "team=db").status == 400)
        #expect(try scene.silence(lead, "team=db").status == 200)
        #expect(try scene.silence(lead, "team=cache").status == 400)
        #expect(try scene.silence(.proxied("lead", "db-leads"), "team=db").status == 403)
        #expect(try scene.silence(admin, #"team=~".+""#, for: .hours(1_000)).status == 200)
    }

    @Test func `bootstrap has the policy`() throws {
        var scene = try AccessScene(rules: nil, policy: Self.policy)
        #expect(
            try scene.bootstrap(Person(), "silencePolicy") == """
                {"maxDuration":86400,"commentPattern":"OPS-[0-9]+",\
                "requireOneOf":["alertname","instance"],"maxAlerts":2}
                """)
        var plain = try AccessScene(rules: nil)
        #expect(try plain.bootstrap(Person(), "silencePolicy") == nil)
    }
}
