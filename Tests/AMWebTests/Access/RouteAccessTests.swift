import AMBytes
import AMConfig
import AMCore
import AMMessages
import AMText
import Testing

@testable import AMWeb

/// Who reaches which route with an access file.
struct RouteAccessTests {
    private typealias Person = AccessScene.Person
    /// AMBytes has a type of this name too.
    private typealias Endpoint = AMWeb.Endpoint

    /// Each kind of caller with its rights, or nil if it is not signed in.
    private static var callers: [String: (person: Person, rights: Set<Access.Right>?)] {
        [
            "no credentials": (Person(), nil),
            "unknown token": (.bearer("guess"), nil),
            "hash in place of the token": (.bearer(AccessFile.hash(of: "new")), nil),
            "wrong password": (.basic("alice", "guess"), nil),
            "password of another user": (.basic("bob", "s3cret"), nil),
            "another scheme": (Person().with("Authorization", "Negotiate karma"), nil),
            "headers from outside the proxy": (
                Person(headers: Person.proxied("lead", "admins").headers), nil
            ),
            "groups without a user": (.proxied("", "admins"), nil),
            "old token": (.bearer("old"), [.send, .page]),
            "new token": (.bearer("new"), [.send, .page]),
            "token as the password of a user": (.basic("alice", "new"), [.send, .page]),
            "token that reloads": (.bearer("reloader"), [.reload]),
            "token that silences": (.bearer("karma"), [.read, .silence]),
            "token through the proxy": (
                Person.proxied("").with("Authorization", "bearer new"), [.send, .page]
            ),
            "user with a password": (.basic("alice", "s3cret"), [.read, .silence]),
            "user without grants": (.proxied("guest", "sales"), []),
            "user with the name of a token": (.proxied("token:prometheus"), []),
            "user with a token too": (Person.proxied("guest").with("Authorization", "Bearer karma"), []),
            "groups that the client has added": (Person.proxied("guest", "admins").with("X-Groups", "x"), []),
            "member of a team": (.proxied("dba", "sales, db"), [.read, .silence]),
            "administrator": (.proxied("lead", "admins"), Set(Access.Right.allCases)),
        ]
    }

    private static let methods = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"]

    private static func target(of endpoint: Endpoint) -> String {
        endpoint.stem + (endpoint.hasParameter ? "0fe17737-81ec-487d-92c0-77a077b71815" : "") + endpoint.tail
    }

    @Test(arguments: callers.keys.sorted())
    func `every route refuses every method exactly to those who lack its right`(caller: String) throws {
        let (person, rights) = try #require(Self.callers[caller])
        var scene = try AccessScene()
        let outside = [
            "/", "/favicon.ico", "/assets/x.js", "/ui/silences", "/api/v1/alerts", "/api/v2/x", "/x",
        ]
        var wrong: [String] = []
        for path in Set(Endpoint.all.map(Self.target)).sorted() + outside {
            let rows = Endpoint.all.filter { Self.target(of: $0) == path }
            for method in Self.methods {
                let isLink = rows.contains(where: \.access.isSigned)
                let other = Access.user(path.hasPrefix(InboundEndpoint.namedPath) ? .send : .read)
                let access = rows.first { $0.method == method }?.access ?? (isLink ? .open : other)
                var expected = "passes"
                if case .user(let right) = access, rights?.contains(right) != true {
                    expected = rights == nil ? "401 Basic" : "403 \(right.rawValue)"
                }
                let response = scene.ask(person, method, path)
                var found = "passes"
                if response.status == 401 {
                    found = "401 \(response.headers["WWW-Authenticate"] ?? "")"
                } else if response.status == 403, !isLink {
                    let named = Access.Right.allCases.filter {
                        text(response).contains("permission \($0.rawValue),")
                    }
                    found = "403 " + named.map(\.rawValue).joined()
                }
                if found != expected { wrong.append("\(method) \(path): \(found), not \(expected)") }
            }
        }
        #expect(wrong == [])
    }

    @Test func `only probes and links need no right, and only previews post with the right to read`() {
        func paths(_ isChosen: (Endpoint) -> Bool) -> Set<String> {
            Set(Endpoint.all.filter(isChosen).map(\.path))
        }
        #expect(paths { $0.access == .open } == ["/-/healthy", "/-/ready"])
        #expect(
            paths { $0.access.isSigned } == [
                "/ack/:token", "/ack/:token/call", "/calendar/:token", "/inbound/:token",
            ])
        #expect(
            paths { $0.access.right == .read && !["GET", "HEAD"].contains($0.method) } == [
                "/api/amserver/v1/routes/test", "/api/amserver/v1/silences/preview",
            ])
    }

    @Test func `anyone includes those without credentials, but not those with wrong ones`() throws {
        let rules = "grants: [{to: [anyone], can: [reload]}, {to: [signed-in], can: [read]}]"
        var scene = try AccessScene(rules: rules)
        let alice = Person.basic("alice", "s3cret")
        #expect(scene.ask(Person(), "POST", "/-/reload").status == 200)
        #expect(scene.ask(alice, "POST", "/-/reload").status == 200)
        #expect(scene.ask(.bearer("guess"), "POST", "/-/reload").status == 401)
        #expect(scene.ask(Person(), "GET", "/metrics").status == 401)
        #expect(scene.ask(alice, "GET", "/metrics").status == 200)
    }

    @Test func `only a caller who may read is told why a reload has failed`() throws {
        let rules = "grants: [{to: [anyone], can: [reload]}, {to: ['user:alice'], can: [read]}]"
        var scene = try AccessScene(rules: rules)
        scene.server.file = "route: {receiver: misspelled}"
        let responses = [Person(), Person.basic("alice", "s3cret")].map { scene.ask($0, "POST", "/-/reload") }
        #expect(responses.map(\.status) == [500, 500])
        #expect(text(responses[0]) == "failed to reload config: see the server's log\n")
        #expect(text(responses[1]).contains("misspelled"))
    }

    @Test func `a user becomes the author, and a token keeps the posted one`() throws {
        for (person, author) in [
            (Person.proxied("dba", "db"), "dba"), (.basic("alice", "s3cret"), "alice"),
            (.bearer("karma"), "posted"),
        ] {
            var scene = try AccessScene()
            _ = try scene.silence(person, "team=db")
            #expect(scene.silences.map(\.createdBy) == [author])
        }
    }

    @Test func `a link names no user, whatever its request says`() throws {
        let gate = try AccessScene().server.gate
        let named = Person.proxied("dba")
        let authors = [named, Person(headers: named.headers), .basic("alice", "guess")].map { person in
            let request = AccessScene.request(person, "POST", "/ack/x")
            guard
                case .allowed(let caller) = gate.decide(request, needing: .signed(.silence), BasicAuthCache())
            else { return "refused" }
            return caller.author ?? "nobody"
        }
        #expect(authors == ["nobody", "nobody", "nobody"])
    }

    @Test(arguments: [
        ("Sec-Fetch-Site: same-origin|Origin: http://proxy", true), ("Sec-Fetch-Site: none", true),
        ("Sec-Fetch-Site: same-site|Origin: https://wiki.example.org", false),
        ("Sec-Fetch-Site: cross-site|Origin: http://am:9093", false),
        ("Sec-Fetch-Site: cross-site|Origin: https://karma.example.org", true),
        ("Origin: http://am:9093", true), ("Origin: http://am:9094", false), ("Origin: null", false),
        ("Origin: https://karma.example.org", true), ("Origin: https://karma.example.org.test", false),
    ])
    func `only pages of the same or a listed origin may change something`(lines: String, passes: Bool) throws
    {
        var scene = try AccessScene()
        var person = Person.proxied("lead", "admins").with("Host", "am:9093")
        for parts in lines.split(separator: "|").map({ $0.split(separator: ": ") }) {
            person = person.with(String(parts[0]), String(parts[1]))
        }
        #expect(scene.ask(person, "POST", "/-/reload").status == (passes ? 200 : 403))
        #expect(scene.ask(person, "GET", "/api/v2/alerts").status == 200)
    }

    @Test(arguments: ["null", "https://ntfy.example.org"], [AccessScene.rules, nil])
    func `a page of any origin may press a link and read the response`(origin: String, rules: String?) throws
    {
        var scene = try AccessScene(rules: rules)
        let person = Person().with("Origin", origin).with("Sec-Fetch-Site", "cross-site")
        let responses = [
            scene.ask(person.with("Access-Control-Request-Method", "POST"), "OPTIONS", "/ack/x"),
            scene.ask(person, "POST", "/ack/x"), scene.ask(person, "POST", "/ack/test"),
        ]
        #expect(responses.map(\.status) == [204, 403, 200])
        #expect(responses.allSatisfy { $0.headers["Access-Control-Allow-Origin"] == "*" })
        #expect(text(responses[1]).contains("This link is not valid"))
        #expect(text(responses[2]).contains("This was a test"))
    }

    @Test func `a refusal says what the server saw of the proxy`() throws {
        var scene = try AccessScene()
        for (person, seen) in [
            (Person(), "the header X-User of the proxy is missing"),
            (
                Person.proxied("").with("Authorization", "Bearer of-the-proxy"),
                "X-User of the proxy is missing"
            ),
            (Person(headers: [("X-User", "lead")], remote: "[::1]:4000"), "because ::1 is not in networks"),
            (.proxied("guest"), "the header X-Groups names no group"),
            (.proxied("guest", "db|web, sales"), #"the groups are \"db|web\", \"sales\""#),
            (Person.proxied("guest", "db").with("X-Groups", "x"), "from the last of 2 headers"),
        ] {
            let response = text(scene.ask(person, "GET", "/metrics"))
            #expect(response.contains(seen), "\(response)")
        }
    }

    @Test(arguments: [
        ("groups_separator: '|'", ["sales|db"], "db", true),
        ("groups_separator: '|'", ["sales,db"], "db", false),
        ("all_groups_headers: true", ["a, db", "sales"], "db", true),
        ("all_groups_headers: false", ["db", "sales"], "db", false),
        ("groups_separator: '', all_groups_headers: true", ["cn=db,ou=x", "cn=y"], "cn=db,ou=x", true),
    ])
    func `groups are read as the access file says`(
        keys: String, headers: [String], group: String, passes: Bool
    )
        throws
    {
        var scene = try AccessScene(
            rules: """
                proxy: {networks: [10.1.0.0/16], user_header: X-User, groups_header: X-Groups, \(keys)}
                grants: [{to: ['group:\(group)'], can: [read]}]
                """)
        let person = headers.reduce(Person.proxied("dba")) { $0.with("X-Groups", $1) }
        #expect(scene.ask(person, "GET", "/metrics").status == (passes ? 200 : 403))
    }

    @Test(arguments: ["https://karma.example.org", "https://other.example.org"])
    func `only listed origins get CORS headers`(origin: String) throws {
        var scene = try AccessScene()
        let preflight = Person().with("Origin", origin).with("Access-Control-Request-Method", "DELETE")
            .with("Access-Control-Request-Headers", "authorization,content-type")
        let responses = [
            scene.ask(preflight, "OPTIONS", "/api/v2/silences"),
            scene.ask(Person.bearer("karma").with("Origin", origin), "GET", "/api/v2/alerts"),
            scene.ask(Person.bearer("karma").with("Origin", origin), "GET", "/api/v2/x"),
            scene.ask(Person().with("Origin", origin), "GET", "/api/v2/alerts"),
        ]
        #expect(responses.map(\.status) == [204, 200, 404, 401])
        let allowed = Set(responses.map { $0.headers["Access-Control-Allow-Origin"] })
        #expect(allowed == [origin.contains("karma") ? origin : nil])
    }

    @Test func `a removed token does not go on as the user whose name it was sent with`() throws {
        var scene = try AccessScene()
        let request = AccessScene.request(.basic("alice", "karma"), "GET", "/api/amserver/v1/stream")
        guard case .allowed(let caller) = scene.server.decide(request, needing: .user(.read)) else {
            Issue.record("the token may read")
            return
        }
        #expect(scene.server.gate.stillAllows(request, needing: .user(.read), of: caller))
        try scene.use("grants: [{to: [user:alice], can: [read]}]")
        #expect(!scene.server.gate.stillAllows(request, needing: .user(.read), of: caller))
    }

    @Test func `bootstrap says what its caller may do`() throws {
        var scene = try AccessScene()
        let (lead, admin) = (Person.proxied("lead", "db,db-leads"), Person.proxied("lead", "db,admins"))
        #expect(try scene.bootstrap(lead, "user") == #""lead""#)
        #expect(try scene.bootstrap(lead, "can") == #"["override","read","silence"]"#)
        #expect(
            try scene.bootstrap(lead, "confinedTo") == """
                {"silence":[{"matchers":[{"isEqual":true,"isRegex":true,"name":"team","value":"db|cache"}]}],\
                "override":[{"matchers":[{"isEqual":true,"isRegex":false,"name":"team","value":"db"}]}]}
                """)
        #expect(try scene.bootstrap(admin, "confinedTo") == nil)
        #expect(try scene.bootstrap(.bearer("karma"), "user") == nil)
        var readOnly = try AccessScene(flags: ["--web.read-only"])
        #expect(try readOnly.bootstrap(admin, "can") == #"["read","reload","send"]"#)
        var plain = try AccessScene(rules: nil)
        #expect(try plain.bootstrap(Person(), "can") == #"["page","read","reload","send","silence"]"#)
    }
}
