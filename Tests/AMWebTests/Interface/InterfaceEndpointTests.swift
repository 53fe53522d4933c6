import AMBytes
import AMCore
import AMMessages
import AMText
import AMWeb
import Testing

@Suite struct InterfaceEndpointTests {
    @Test func `the routing tree has settings, counts and what mutes each route`() throws {
        var server = try TestServer()
        for name in ["A", "B"] { server.fire(name, team: "db") }
        let routes = try #require(try server.json("routes")["route"]?["routes"])
        #expect(
            routes.shown("0.id", "0.integrations", "0.groupWait", "0.inherited", "0.alerts", "0.groups")
                == "1 [webhook] 10 [groupBy,groupInterval] 2 2")
        #expect(routes.shown("1.mutedBy", "1.mutedUntil") == "[morning] 2026-11-21T08:02:00.000Z")
        #expect(routes.shown("1.matchers") == "[{isEqual:true,isRegex:true,name:team,value:db|web}]")
        #expect(routes.shown("2.groupBy", "2.alerts") == "[...] 0")
    }

    @Test(arguments: ["db", "web", "ops", "other"])
    func `a test of the routes names the groups that the alert joins`(team: String) throws {
        var server = try TestServer()
        let result = try server.json("routes/test", #"{"labels":{"alertname":"A","x":"","team":"\#(team)"}}"#)
        let fingerprint = server.fire("A", team: team)
        let groups = try #require(try server.json("groups?fingerprint=" + fingerprint).array)
        #expect(
            result["matches"]?.array?.map { $0.shown("route", "groupKey", "mutedBy") }
                == groups.map { $0.shown("route", "key", "mutedBy") })
    }

    @Test func `a test of the routes names failed matchers, at any time`() throws {
        var server = try TestServer()
        let id = try JSONValue(parsing: bytes(server.silence("A"))).shown("silenceID")
        let labels = #"{"labels":{"alertname":"A","team":"web"}"#
        let now = try server.json("routes/test", labels + "}")
        let later = try server.json("routes/test", labels + #","at":"2026-11-22T07:30:00Z"}"#)
        #expect(
            now["steps"]?.array?.map { $0.shown("result", "matcher.value") } == [
                "passed -", "failed db", "taken -",
            ])
        #expect(
            [now, later].map { $0.shown("matches.0.mutedBy", "silencedBy") } == [
                "[morning] [\(id)]", "[] []",
            ])
    }

    @Test func `groups say what they wait for, and failures show until a notification arrives`() throws {
        var server = try TestServer()
        server.fire("A", team: "db")
        #expect(try server.json("groups").shown("0.waiting", "1.waiting") == "time_interval group_wait")
        for text in ["first", "second"] {
            server.endAttempt(.failed(text: text, retry: true, reason: .serverError))
        }
        let failures = try server.json("failures")
        #expect(failures.shown("0.receiver", "0.name", "0.error", "0.groups") == "db webhook second 1")
        #expect(failures.shown("0.since").contains("08:00:10") && failures.shown("0.at").contains("08:00:20"))
        #expect(try server.json("groups").shown("1.waiting") == "retry")
        server.endAttempt(.delivered(keep: nil))
        #expect(try server.json("failures") == .array([]))
        #expect(
            try server.json("groups?receiver=db").shown("0.waiting", "0.integrations.0.repeatAt")
                == "group_interval 2026-11-21T08:15:10.500Z")
        #expect(
            try server.json("groups?receiver=db").shown("0.forecast.0.reason") == "repeat interval elapsed")
        #expect(try server.json("groups?receiver=db&forecast=escalating").shown("0.forecast") == "-")
        server.silence("A")
        #expect(try server.json("groups").shown("1.waiting", "1.integrations.0.repeatAt") == "suppressed -")
    }

    @Test func `groups are selected by their alerts, and their forecasts can be left out`() throws {
        let file = """
            route: {receiver: hook, group_by: [alertname]}
            receivers: [{name: hook, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
            """
        var server = try TestServer(file: file)
        for (name, team) in [("A", "db"), ("A", "web"), ("B", "db"), ("C", "db")] {
            server.fire(name, team: team)
        }
        let alerts = try #require(try server.json("alerts")["alerts"]?.array)
        let wanted = alerts.filter { $0.shown("labels.alertname") != "B" }.map { $0.shown("fingerprint") }
        let groups = try server.json("groups?alerts=ff," + wanted.joined(separator: ","))
        #expect(try groups == server.json("groups?filter=alertname!%3DB"))
        #expect(groups.shown("1.labels.alertname", "1.forecast.0.receiver") == "C hook")
        #expect(try server.json("groups?forecast=none").shown("0.waiting", "0.forecast") == "group_wait -")
    }

    @Test func `failures and repeats are those of the participant who is on call`() throws {
        let file = """
            route: {receiver: on-call, group_wait: 5s, escalate: [{after: 9h, receiver: second}]}
            receivers:
              - {name: on-call, on_call: [{receivers: [first, second], start: 2026-11-14 09:00}]}
              - {name: first, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}
              - {name: second, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}
            """
        var server = try TestServer(file: file)
        #expect(
            try server.json("routes").shown("route.escalate")
                == "[{receiver:second,after:32400,if:unacknowledged}]")
        server.fire("A")
        server.endAttempt(.failed(text: "busy", retry: true, reason: .serverError))
        #expect(try server.json("failures").shown("0.receiver", "0.error") == "first busy")
        server.endAttempt(.delivered(keep: nil))
        // The shift ends before the repeat interval.
        #expect(
            try server.json("groups").shown("0.integrations.0.told.firing", "0.integrations.0.repeatAt")
                == "1 -")
    }

    @Test func `inhibitions name the rule, the source and the target`() throws {
        var server = try TestServer()
        let (source, target) = (server.fire("Down"), server.fire("Slow"))
        server.fire("Slow", team: "db")
        let all = try server.json("inhibitions?limit=0")
        #expect(all.shown("0.targetCount", "1.sourceCount", "1.targetCount", "1.inhibited") == "0 1 2 []")
        let own = try server.json("inhibitions?fingerprint=" + target)
        #expect(own.shown("0.index", "0.inhibited") == "1 [{source:\(source),target:\(target)}]")
    }

    @Test func `an interval has its next change and a calendar`() throws {
        var server = try TestServer()
        let interval = try #require(try server.json("intervals?from=2026-11-23T00:00:00Z")[0])
        #expect(interval.shown("active", "nextChange", "mutes") == "true 2026-11-21T08:02:00.000Z [2]")
        #expect(interval.shown("definition") == "[{times:[07:00-08:02],weekdays:[saturday]}]")
        #expect(
            interval.shown("calendar")
                == "[{startsAt:2026-11-28T07:00:00.000Z,endsAt:2026-11-28T08:02:00.000Z}]")
    }

    @Test func `a preview counts the alerts that a silence would match`() throws {
        var server = try TestServer()
        for team in ["db", "web", "ops"] { server.fire("A", team: team) }
        server.fire("B")
        let body = #"{"matchers":[{"name":"alertname","value":"A"}],"limit":2,"severityLabel":"team"}"#
        let preview = try server.json("silences/preview", body)
        #expect(
            preview.shown("count", "total", "bySeverity", "byReceiver")
                == "3 4 {db:1,ops:1,web:1} {all:3,db:1}")
        #expect(preview.shown("byState") == "{active:2,inhibited:0,muted:1,silenced:0}")
        #expect(preview.shown("commonLabels", "differingLabels", "sameAs") == "{alertname:A} {team:3} []")
        #expect(preview["alerts"]?.array?.count == 2)
        let id = try JSONValue(parsing: bytes(server.silence("A"))).shown("silenceID")
        #expect(try server.json("silences/preview", body).shown("sameAs", "byState.silenced") == "[\(id)] 3")
    }

    @Test func `a mistake in a request is named`() throws {
        var server = try TestServer()
        let cases: [(path: String, body: String?, error: String)] = [
            ("groups?fingerprint=xyz", nil, "fingerprint must be up to 16 hexadecimal digits"),
            ("inhibitions?limit=-1", nil, "limit must be a number"),
            ("intervals?from=monday", nil, "from must be an RFC 3339 time"),
            ("routes/test", "{", "the body is not JSON"), ("routes/test", "[]", "the body must be an object"),
            ("routes/test", #"{"labels":{"a":1}}"#, "labels must be an object of strings"),
            ("routes/test", String(repeating: " ", count: 2 << 20), "larger than 1 MiB"),
            ("silences/preview", #"{"matchers":[{"name":"a"}]}"#, "matchers.0.value must be a string"),
            (
                "silences/preview", #"{"matchers":[{"name":"a","value":"(","isRegex":true}]}"#,
                "missing closing"
            ),
            ("silences/preview", #"{"matchers":[{"name":"a","value":"b"}],"limit":1001}"#, "from 0 to 1000"),
        ]
        for (path, body, error) in cases {
            let response = server.call(path, body)
            #expect([400, 413].contains(response.status) && text(response).contains(error))
        }
    }

    @Test func `a read-only server refuses changes of silences and nothing else`() throws {
        var server = try TestServer("--web.read-only")
        let expire = HTTPRequest("DELETE", "/api/v2/silence/0fe17737-81ec-487d-92c0-77a077b71815")
        for response in [server.silence("A"), server.respond(expire)] {
            #expect(response.status == 403 && text(response).contains("--web.read-only"))
        }
        server.fire("A")
        #expect(server.call("routes/test", #"{"labels":{}}"#).status == 200)
        #expect(server.respond(HTTPRequest("POST", "/-/reload")).status == 200)
        #expect(try server.json("bootstrap").shown("readOnly") == "true")
    }

    @Test(arguments: [("x-user", "on-call", "on-call"), ("X-Other", "-", "posted"), ("", "-", "posted")])
    func `the user that a proxy names is the author`(header: String, user: String, author: String) throws {
        var server = try TestServer("--web.user-header=" + header)
        let headers = [("X-User", "client"), ("X-User", "on-call")]
        server.silence("A", headers: headers)
        let bootstrap = server.respond(HTTPRequest("GET", "/api/amserver/v1/bootstrap", headers))
        #expect(try JSONValue(parsing: bytes(bootstrap)).shown("user") == user)
        #expect(try server.json("silences").shown("0.createdBy") == author)
    }

    @Test func `the page is compressed and revalidated, under a policy that the operator can replace`() throws
    {
        var server = try TestServer()
        let plain = server.respond(HTTPRequest("GET", "/"))
        let compressed = server.respond(HTTPRequest("GET", "/", [("Accept-Encoding", "gzip")]))
        #expect(Gzip.decompress(bytes(compressed), limit: 1 << 20) == bytes(plain))
        #expect(plain.headers["Content-Security-Policy"]?.hasPrefix("default-src 'self'") == true)
        server.security.headers = [.init("Content-Security-Policy", "frame-ancestors 'none'")]
        let again = server.respond(HTTPRequest("GET", "/", [("If-None-Match", plain.headers["ETag"] ?? "")]))
        #expect(again.status == 304)
        #expect(again.headers.values("Content-Security-Policy") == ["frame-ancestors 'none'"])
    }
}
