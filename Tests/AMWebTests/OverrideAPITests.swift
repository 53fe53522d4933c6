import AMCore
import AMMessages
import AMText
import AMWeb
import Testing

/// Overrides and calendars through the API. The server's day is 2026-11-21, at 08:00 UTC.
struct OverrideAPITests {
    private static let file = """
        route:
          receiver: chat
          routes:
          - matchers: [team=db]
            receiver: db
            escalate: [{receiver: db-backup, after: 5m}, {receiver: managers, after: 30m}]
          - {matchers: [team=web], receiver: web, escalate: [{receiver: managers, after: 30m}]}
        receivers:
        - {name: db, on_call: [{receivers: [db-1, db-2], start: 2026-11-21 07:00}]}
        - {name: db-backup, on_call: [{receivers: [db-2, db-1], start: 2026-11-21 07:00}]}
        - {name: web, on_call: [{receivers: [web-1]}]}
        - {name: managers, on_call: [{receivers: [chat]}]}
        - {name: chat, webhook_configs: &hook [{url: 'http://127.0.0.1/'}]}
        - {name: db-1, webhook_configs: *hook}
        - {name: db-2, webhook_configs: *hook}
        - {name: web-1, webhook_configs: *hook}
        """
    private static let root = "/api/amserver/v1/oncall"

    private var server: TestServer

    init() throws {
        server = try TestServer(file: Self.file, flags: ["--web.ack-key-file"])
        try load(keys: "a")
    }

    private mutating func load(keys: String...) throws {
        var settings = server.value.settings
        let text = keys.map { String(repeating: $0, count: 32) }.joined(separator: "\n")
        settings.ackKeys = try AckKeys(file: Array(text.utf8))
        server.take(.reload(settings, generation: 0))
    }

    private mutating func get(_ target: String) -> HTTPResponse { server.respond(HTTPRequest("GET", target)) }

    /// - Parameter shifts: `on_call=NAME` or `member=NAME`.
    @discardableResult
    private mutating func post(_ standIn: String, _ shifts: String..., from start: String = "08:00")
        -> HTTPResponse
    {
        let matchers = shifts.map { $0.split(separator: "=") }
            .map { #"{"name":"amserver_\#($0[0])","value":"\#($0[1])","isRegex":false}"# }
        let body = """
            {"matchers":[\(matchers.joined(separator: ","))],"startsAt":"2026-11-21T\(start):00Z",\
            "endsAt":"2026-11-22T08:00:00Z","createdBy":"me","comment":"ill",\
            "annotations":{"amserver_override":"\(standIn)"}}
            """
        return server.respond(HTTPRequest("POST", "/api/v2/silences", json: body))
    }

    private mutating func calendarPath(_ query: String) throws -> String {
        try #require(try JSONValue(parsing: bytes(get(Self.root + "/calendar-url" + query)))["url"]?.string)
    }

    @Test mutating func `shifts and metrics follow an override`() throws {
        let id = try #require(try JSONValue(parsing: bytes(post("web-1", "on_call=db")))["silenceID"]?.string)
        let expected = """
            [{"receiver":"db","shifts":[{"member":"web-1","startsAt":"2026-11-21T08:00:00.500Z",\
            "endsAt":"2026-11-22T08:00:00.000Z","override":{"id":"\(id)","replaces":"db-1","createdBy":"me",\
            "comment":"ill"}}],"members":["db-1","db-2"]}]

            """
        #expect(text(get(Self.root + "?receiver=db")) == expected)
        let lines = text(get("/metrics")).split(separator: "\n").filter {
            $0.contains(#"receiver="db"}"#) && $0.hasPrefix("amserver_on_call")
        }
        #expect(lines.map { $0.suffix(1) } == ["0", "0", "1"])
    }

    @Test(arguments: [
        ("db-2", "on_call=db", #"the step to \"db-backup\" reaches nobody new"#),
        ("db-1", "member=db-2", "The next step is then due at its time."),
        ("chat", "on_call=web", "No step follows it."),
    ])
    mutating func `the author is warned if a step reaches nobody new`(
        standIn: String, shifts: String, text: String
    ) {
        #expect(post(standIn, shifts).headers["Warning"]?.contains(text) == true)
    }

    @Test mutating func `a swap of both shifts needs no warning, and an override without a shift gets one`() {
        post("db-2", "on_call=db")
        #expect(post("db-1", "on_call=db-backup").headers["Warning"] == nil)
        #expect(
            post("chat", "on_call=web", "member=db-2").headers["Warning"]?.contains("has no shift") == true)
    }

    @Test mutating func `the author is told if a shift goes on to somebody else, or stays where it is`() {
        post("db-2", "member=db-1")
        #expect(post("db-1", "member=db-2").headers["Warning"]?.contains("is away, but on call for") == true)
        #expect(post("chat", "on_call=web", "member=web-1").headers["Warning"]?.contains("on call") != true)
        #expect(
            post("web-1", "on_call=web", from: "12:00").headers["Warning"]?.contains("is on call instead")
                == true)
    }

    @Test mutating func `a holiday after a swap has a shift`() {
        post("web-1", "on_call=db")
        #expect(post("db-1", "on_call=db", "member=web-1").headers["Warning"] == nil)
        #expect(text(get(Self.root + "?receiver=db")).contains(#""shifts":[{"member":"db-1""#))
    }

    @Test mutating func `without a history the past is not known`() {
        let response = get(Self.root + "?receiver=db&start=2026-11-20T08:00:00Z")
        #expect(text(response).contains(#""shifts":[{"member":"","startsAt":null,"#))
        #expect(text(response).contains(#""unknown":true"#))
        #expect(response.headers["Warning"]?.contains("the history is off") == true)
    }

    @Test func `a team is offered its own people for its own shifts`() throws {
        let db = SilencePermission(
            scopes: [[try Matcher(name: "team", op: .equal, value: "db")]], bypassScopes: [])
        #expect(db.standIns(server.value.settings) == [["db-1", "db-2"], ["db-1", "db-2"], [], []])
        #expect(SilencePermission.standard.standIns(server.value.settings) == nil)
    }

    @Test(arguments: [
        (["ns=~shop-.*"], ["ns=~shop-.*"], true), (["ns=~shop-.*"], ["ns=~shop.*"], false),
        (["ns=~shop-.*"], ["ns!~shop-.*"], false), (["ns=~shop-.*"], ["other=~shop-.*"], false),
        (["ns=~shop-.*", "env=prod"], ["ns=~shop-.*"], false), (["ns!~kube-.*"], ["ns!~kube-.*"], false),
        (["ns!~kube-.*"], ["ns!~kube-.*", "ns=~.+"], true),
    ])
    func `the matcher of a grant counts if it requires its label`(
        grant: [String], posted: [String], isAllowed: Bool
    ) throws {
        func matcher(_ text: String) throws -> Matcher {
            let name = text.prefix(while: \.isLetter)
            let sign = text.dropFirst(name.count).prefix { "=!~".contains($0) }
            let op: MatchOperator = sign == "=" ? .equal : sign == "=~" ? .regexp : .notRegexp
            return try Matcher(name: String(name), op: op, value: String(text[sign.endIndex...]))
        }
        let now = server.now.wall
        let silence = Silence(
            id: "s", matcherSets: [try posted.map { .matcher(try matcher($0)) }], startsAt: now, endsAt: now,
            updatedAt: now, expiresAt: now)
        let permission = SilencePermission(scopes: [try grant.map(matcher)], bypassScopes: [])
        #expect((permission.rejection(of: silence, isStored: false) == nil) == isAllowed)
    }

    @Test mutating func `an absence in a shift that was given away changes nothing, and says so`() {
        post("db-1", "on_call=web")
        #expect(
            post("chat", "member=web-1", from: "12:00").headers["Warning"]?.contains("has no shift") == true)
        #expect(
            text(get(Self.root + "?receiver=web&start=2026-11-21T13:00:00Z")).contains(#""member":"db-1""#))
    }

    @Test(arguments: [
        (#""member":"chat","for":"db-1""#, #""endsAt":"2026-11-22T08:00:00.000Z","replaces":"db-1"}]"#),
        (#""member":"db-1","receiver":"db""#, #""shifts":[]"#),
        (#""member":"chat""#, "receiver, for or both"),
        (#""member":"nobody","receiver":"db""#, "is not a receiver"),
    ])
    mutating func `a preview lists the shifts that change hands, and stores nothing`(
        names: String, part: String
    ) {
        let body = #"{\#(names),"startsAt":"2026-11-21T07:00:00Z","endsAt":"2026-11-22T08:00:00Z"}"#
        #expect(text(server.respond(HTTPRequest("POST", Self.root + "/preview", json: body))).contains(part))
        #expect(text(get("/api/amserver/v1/silences")) == "[]\n")
    }

    @Test mutating func `the list of API v2 has overrides only for a client that asks for them`() {
        #expect(post("chat", "on_call=db").status == 200)
        var request = HTTPRequest("GET", "/api/v2/silences")
        #expect(text(server.respond(request)) == "[]\n")
        request.headers = HTTPFields([.init("AMServer-Overrides", "include")])
        #expect(text(server.respond(request)).contains("amserver_override"))
    }

    @Test mutating func `a preview lists the steps that change hands`() {
        server.file = Self.file.replacing("{receiver: db-backup,", with: "{receiver: web-1,")
        _ = server.respond(HTTPRequest("POST", "/-/reload"))
        let times = #""startsAt":"2026-11-21T09:00:00.000Z","endsAt":"2026-11-22T08:00:00.000Z""#
        let body = #"{"member":"db-2","for":"web-1",\#(times)}"#
        #expect(
            text(server.respond(HTTPRequest("POST", Self.root + "/preview", json: body)))
                .contains(#""steps":[{"receiver":"db","member":"db-2",\#(times),"replaces":"web-1"}]"#))
    }

    @Test mutating func `the status names an override whose stand-in is gone`() {
        post("web-1", "on_call=db")
        server.file = Self.file.replacing("web-1", with: "web-2")
        _ = server.respond(HTTPRequest("POST", "/-/reload"))
        #expect(
            text(get("/api/v2/status")).contains(
                #"the file decides who is on call: \"web-1\" is not a receiver."#))
    }

    @Test(arguments: [
        ("team=db", "db-2", "amserver_on_call=db", ""), ("team=db", "db-2", "amserver_member=db-1", ""),
        ("team=db", "db-2", "amserver_on_call=web", #"every route to "web""#),
        ("team=db", "db-2", "amserver_member=web-1", #"every route to "web""#),
        ("team=db", "db-2", "amserver_on_call=managers", #"every route to "managers""#),
        ("team=db", "web-1", "amserver_on_call=db", #"reaches "web-1""#),
        ("team=db", "chat", "amserver_on_call=db", #"reaches "chat""#),
        ("amserver_on_call=managers", "chat", "amserver_on_call=managers", ""),
        ("amserver_on_call=managers", "chat", "amserver_on_call=db", #"every route to "db""#),
    ])
    mutating func `a team hands over only its own shifts, to its own people`(
        scope: String, standIn: String, shifts: String, rejection: String
    ) throws {
        let (limit, named) = (scope.split(separator: "="), shifts.split(separator: "="))
        let matcher = try Matcher(name: String(limit[0]), op: .equal, value: String(limit[1]))
        var draft = SilenceDraft(
            matchers: [.init(name: String(named[0]), value: String(named[1]), op: .equal)],
            startsAt: server.now.wall, endsAt: server.now.wall + .hours(1),
            annotations: ["amserver_override": standIn])
        draft.permission = SilencePermission(scopes: [[matcher]], bypassScopes: [])
        let reply = ask { .setSilence(draft, $0) }
        #expect(rejection.isEmpty ? reply == "" : reply.contains(rejection), "\(reply)")
    }

    @Test(arguments: [("db", true), ("web", false)])
    mutating func `a team ends the overrides of its own shifts, whoever stands in`(
        team: String, isAllowed: Bool
    ) throws {
        let id = try #require(try JSONValue(parsing: bytes(post("web-1", "on_call=db")))["silenceID"]?.string)
        let permission = SilencePermission(
            scopes: [[try Matcher(name: "team", op: .equal, value: team)]], bypassScopes: [])
        #expect(ask { .expireSilence(id: id, $0, permission: permission) }.isEmpty == isAllowed)
    }

    /// Returns the error message, or an empty string on success.
    private mutating func ask(_ input: (RequestID) -> Input) -> String {
        server.take(input(RequestID(number: 999)))
        for case .reply(RequestID(number: 999), let reply) in server.effects {
            if case .forbidden(let text) = reply { return text }
            if case .refused(let text) = reply { return "400: " + text }
            return ""
        }
        return "no reply"
    }

    @Test mutating func `a calendar has the shifts, and not why somebody is away`() {
        post("web-1", "on_call=db")
        let response = get(Self.root + "?format=ics&member=web-1")
        let lines = text(response).split(separator: "\r\n").filter {
            $0.hasPrefix("DT") || $0.hasPrefix("SUM") || $0.hasPrefix("DES")
        }
        #expect(response.headers["Content-Type"] == "text/calendar; charset=utf-8")
        #expect(
            lines == [
                "DTSTAMP:20261121T080000Z", "DTSTART:20261121T080000Z", "DTEND:20261122T080000Z",
                "SUMMARY:On call: web-1 (db)", "DESCRIPTION:Instead of db-1.",
                "DTSTAMP:20261121T080000Z", "DTSTART:20261121T080000Z", "DTEND:20270219T080000Z",
                "SUMMARY:On call: web-1 (web)",
            ])
    }

    @Test mutating func `a signed URL needs no user, and lasts as long as its key`() throws {
        let path = try calendarPath("?member=db-1")
        let expected = text(get(Self.root + "?format=ics&member=db-1"))
        server.security.users = ["reader": "x"]
        #expect(text(get(path)) == expected)
        try load(keys: "b", "a")
        #expect(get(path).status == 200)
        try load(keys: "b")
        #expect(get(path).status == 403)
    }

    @Test mutating func `no other token opens a calendar, and its token acknowledges nothing`() throws {
        let token = try calendarPath("?member=db-1").dropFirst("/calendar/".count).dropLast(".ics".count)
        let other = try calendarPath("?member=db-2").dropFirst("/calendar/".count)
        for path in [
            "/calendar/\(token.prefix(22))\(other.dropFirst(22))", "/calendar/.ics", "/calendar/\(token)",
            "/ack/\(token)",
        ] {
            #expect(get(path).status == 403, "\(path)")
        }
    }

    @Test(arguments: [
        ("?format=ics&member=nobody", 404), ("?format=ics&receiver=chat", 404), ("?member=db", 404),
        ("/calendar-url?receiver=nobody", 404), ("?format=xml", 400),
        ("?format=ics&end=2027-01-01T00:00:00Z", 400),
    ])
    mutating func `wrong names and parameters are refused`(query: String, status: Int) {
        #expect(get(Self.root + query).status == status)
    }

    @Test mutating func `without keys there are no signed calendars`() throws {
        let path = try calendarPath("")
        server = try TestServer(file: Self.file)
        #expect(get(path).status == 404)
        #expect(text(get(Self.root + "/calendar-url")).contains("--web.ack-key-file"))
    }
}
