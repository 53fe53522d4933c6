import AMConfig
import AMCore
import AMMessages
import AMText
import AMWeb

/// Two confined teams behind a login proxy. The time is Saturday, 21 November 2026, 08:00 UTC.
struct TeamsScene {
    typealias Person = AccessScene.Person

    static let dba = Person.proxied("dba@example.org", "db")
    static let backup = Person.proxied("db-2", "db")
    static let developer = Person.proxied("dev@example.org", "web")
    static let admin = Person.proxied("lead", "admins")
    /// It has only the right `page`.
    static let support = Person.bearer("support")

    static let routes = "{matchers: [team=db], receiver: db}, {matchers: [team=web], receiver: web}"

    var access: AccessScene

    init(routes: String = Self.routes, flags: [String] = []) throws {
        access = try AccessScene(rules: nil)
        access.server = try TestServer(
            file: """
                global: {resolve_timeout: 1d}
                route: {receiver: chat, group_by: [alertname], group_wait: 1s, routes: [\(routes)]}
                receivers:
                - {name: chat, webhook_configs: &hook [{url: 'http://127.0.0.1/'}]}
                - name: db
                  on_call: [{receivers: [db-1, db-2], start: 2026-11-16 09:00}]
                  escalate: [{after: 10m, receiver: db-backup}, {after: 20m, receiver: db-lead}]
                - {name: db-backup, on_call: [{receivers: [db-2, db-1], start: 2026-11-16 09:00}]}
                - {name: web, on_call: [{receivers: [web-1, web-2], start: 2026-11-16 09:00}]}
                - {name: db-1, user: dba@example.org, webhook_configs: *hook}
                - {name: db-2, webhook_configs: *hook}
                - {name: db-lead, user: pager, webhook_configs: *hook}
                - {name: web-1, user: dev@example.org, webhook_configs: *hook}
                - {name: web-2, webhook_configs: *hook}
                time_intervals: [{name: weekend, time_intervals: [{weekdays: [saturday, sunday]}]}]
                """, flags: flags)
        try access.use(
            """
            tokens: {support: ['\(AccessFile.hash(of: "support"))'], pager: ['\(AccessFile.hash(of: "pager"))']}
            proxy: {networks: [10.1.0.0/16], user_header: X-User, groups_header: X-Groups}
            grants:
              - {to: [token:support, anyone], can: [page]}
              - {to: [group:db, group:web, token:pager], can: [read]}
              - {to: [group:db], can: [silence], matchers: [team=db]}
              - {to: [group:web], can: [silence], matchers: [team=web]}
              - {to: [group:admins], can: [read, send, silence]}
            """)
    }

    mutating func ask(_ person: Person, _ method: String, _ path: String, _ json: String? = nil)
        -> HTTPResponse
    {
        access.ask(person, method, "/api/amserver/v1/" + path, json)
    }

    mutating func get(_ person: Person, _ path: String) throws -> JSONValue {
        try JSONValue(parsing: bytes(ask(person, "GET", path)))
    }

    /// Lets time pass, and answers the notifications.
    /// - Returns: Their receivers.
    @discardableResult
    mutating func deliver(for duration: GoDuration, _ result: DeliveryOutcome.Result = .delivered(keep: nil))
        -> [String]
    {
        access.server.pass(duration)
        let effects = access.server.effects
        access.server.effects = []
        return effects.compactMap { effect in
            guard case .deliver(let sent) = effect else { return nil }
            access.server.take(.delivered(DeliveryOutcome(id: sent.id, result: result, seconds: 0)))
            return sent.receiver
        }
    }
}
