import AMBytes
import AMConfig
import AMCore
import AMMessages
import AMText
import AMWeb

/// A server with an access file, and its callers.
struct AccessScene {
    /// One kind of caller.
    struct Person {
        var headers: [(String, String)] = []
        var remote = "10.0.0.9:40000"

        static func bearer(_ token: String) -> Person {
            Person(headers: [("Authorization", "Bearer " + token)])
        }

        static func basic(_ user: String, _ password: String) -> Person {
            let encoded = Base64.standard.encode(Array("\(user):\(password)".utf8))
            return Person(headers: [("Authorization", "Basic " + encoded)])
        }

        static func proxied(_ user: String, _ groups: String = "") -> Person {
            Person(headers: [("X-User", user), ("X-Groups", groups)], remote: "10.1.2.3:40000")
        }

        func with(_ name: String, _ value: String) -> Person {
            Person(headers: headers + [(name, value)], remote: remote)
        }
    }

    static let rules = """
        tokens:
          prometheus: ['\(AccessFile.hash(of: "old"))', '\(AccessFile.hash(of: "new"))']
          karma: ['\(AccessFile.hash(of: "karma"))']
          reloader: ['\(AccessFile.hash(of: "reloader"))']
        proxy: {networks: [10.1.0.0/16], user_header: X-User, groups_header: X-Groups}
        origins: ['https://Karma.example.org:443']
        grants:
          - {to: [token:prometheus], can: [send]}
          - {to: [token:reloader], can: [reload]}
          - {to: [token:karma, user:alice], can: [read, silence]}
          - {to: [group:db, group:web, group:admins], can: [read]}
          - {to: [group:db], can: [silence], matchers: ['team=~"db|cache"']}
          - {to: [group:web], can: [silence], matchers: [team=web, env!=production]}
          - {to: [group:db-leads], can: [override], matchers: [team=db]}
          - {to: [group:admins], can: [send, silence, override, reload]}
        """

    var server: TestServer

    init(rules: String? = Self.rules, policy: String = "", flags: [String] = []) throws {
        let file = "route: {receiver: team}\nreceivers: [{name: team}]\n" + policy
        server = try TestServer(file: file, flags: flags + ["--web.ack-key-file"])
        guard let rules else { return }
        try use(rules)
        // The password is s3cret.
        server.security.users = ["alice": "$2b$05$abcdefghijklmnopqrstuuLK7U1u6pVRmL7L1BBM2aS35PSZnDXlK"]
    }

    mutating func use(_ rules: String) throws {
        let file = AccessFile(dialect: .fallback) { TestServer.address($0) }
        server.gate.rules = try file.read(Array(rules.utf8))
    }

    static func request(_ person: Person, _ method: String, _ target: String, _ json: String? = nil)
        -> HTTPRequest
    {
        var request = HTTPRequest(method, target, person.headers, json: json)
        request.remote = person.remote
        return request
    }

    mutating func ask(_ person: Person, _ method: String, _ target: String, _ json: String? = nil)
        -> HTTPResponse
    {
        server.respond(Self.request(person, method, target, json))
    }

    /// Posts a silence that begins now.
    /// - Parameter more: Further members, each after a comma.
    mutating func silence(
        _ person: Person, _ matchers: String, for duration: GoDuration = .hours(1),
        startingIn delay: GoDuration = .zero, comment: String = "c", _ more: String = ""
    ) throws -> HTTPResponse {
        let list = try MatcherParser(dialect: .fallback).parseList(matchers, origin: .config).result.get()
        var body = JSONObject()
        body.objects(
            "matchers",
            list.map { matcher in
                var out = JSONObject(sorting: [("name", matcher.name), ("value", matcher.value)])
                out.bool("isRegex", matcher.op == .regexp || matcher.op == .notRegexp)
                out.bool("isEqual", matcher.op == .equal || matcher.op == .regexp)
                return out
            })
        body.text("startsAt", (server.now.wall + delay).apiText())
        body.text("endsAt", (server.now.wall + delay + duration).apiText())
        body.text("createdBy", "posted")
        body.text("comment", comment)
        let json = String(decoding: body.body().dropLast(2), as: UTF8.self) + more + "}"
        return ask(person, "POST", "/api/v2/silences", json)
    }

    var silences: [Silence] { server.value.view().silences(SilenceQuery(), at: server.now.wall) }

    /// A member of the bootstrap response as JSON, or nil if it has none.
    mutating func bootstrap(_ person: Person, _ member: String) throws -> String? {
        let response = ask(person, "GET", "/api/amserver/v1/bootstrap")
        guard let value = try JSONValue(parsing: bytes(response))[member] else { return nil }
        var out = JSONObject()
        out.value("", value)
        return String(decoding: out.body().dropFirst(4).dropLast(2), as: UTF8.self)
    }
}
