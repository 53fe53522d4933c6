import AMCore
import AMText
import Testing

struct SilencePermissionTests {
    private static func matchers(_ text: String) throws -> [Matcher] {
        try MatcherParser(dialect: .utf8).parseList(text, origin: .api).result.get()
    }

    private static func silence(_ text: String, _ annotations: LabelSet = [:]) throws -> Silence {
        let now = EngineScene.epoch.wall
        return Silence(
            id: "s", matcherSets: [try matchers(text).map(SilenceMatcher.matcher)], startsAt: now,
            endsAt: now + .hours(1), updatedAt: now, annotations: annotations, expiresAt: now + .hours(2))
    }

    @Test(arguments: [
        ("team=db", #"team=~"db""#, true), ("team=db", "team=web", false), ("team=db", #"team=~".+""#, false),
        (#"team=~"db.*""#, "team=db1", true), (#"team=~"db.*""#, #"team=~"db.*""#, true),
        ("team=web,env=test", "team=test,env=web", false), ("team!=db", #"team!=db,team=~".+""#, true),
        // These would also mute the alerts without a team.
        ("team!=db", "team!=db,job=a", false), ("team!=db", #"team=~"web|",job=a"#, false),
    ])
    func `a silence must pin the label of a grant, or repeat its matcher and require the label`(
        grant: String, matchers: String, isAllowed: Bool
    ) throws {
        let permission = SilencePermission(scopes: [try Self.matchers(grant)], bypassScopes: [])
        #expect((permission.rejection(of: try Self.silence(matchers), isStored: false) == nil) == isAllowed)
    }

    @Test func `a team may not acknowledge a page to the schedule of another team`() throws {
        var (settings, route) = (Settings.onCall(), Route(receiver: "rota"))
        route.matchers = try Self.matchers("team=db")
        settings.route.children = [route]
        let silence = try Self.silence(
            "alertname=ManualPage,amserver_on_call=rota,__amserver_page__=1", SilenceDraft.acknowledging)
        let permission = SilencePermission(scopes: [try Self.matchers("team=web")], bypassScopes: [])
        #expect(permission.rejection(of: silence, isStored: false, settings) != nil)
    }

    @Test(arguments: [("=1", true, true), (#"=~".+""#, true, false), ("=1", false, false)])
    func `a team may acknowledge single pages to its schedule, and mute none`(
        page: String, isAcknowledgement: Bool, isAllowed: Bool
    ) throws {
        var (settings, route) = (Settings.onCall(), Route(receiver: "rota"))
        route.matchers = try Self.matchers("team=db")
        settings.route.children = [route]
        let silence = try Self.silence(
            "alertname=ManualPage,amserver_on_call=rota,__amserver_page__" + page,
            isAcknowledgement ? SilenceDraft.acknowledging : [:])
        let permission = SilencePermission(scopes: [route.matchers], bypassScopes: [])
        #expect((permission.rejection(of: silence, isStored: false, settings) == nil) == isAllowed)
    }
}
