import AMCore
import AMMessages
import AMText
import Testing

/// Requests of the web interface. The clock starts on Saturday, 21 November 2026, at 08:00:00.5 UTC.
extension TestServer {
    static let interfaceFile = """
        route:
          receiver: all
          group_by: [alertname]
          routes:
            - {matchers: [team=db], receiver: db, continue: true, group_wait: 10s, repeat_interval: 12m}
            - {matchers: ['team=~"db|web"'], mute_time_intervals: [morning]}
            - {matchers: [team=ops], group_by: ['...']}
        receivers: [{name: all}, {name: db, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
        inhibit_rules:
          - {source_matchers: [alertname=Never], target_matchers: [alertname=Slow]}
          - {source_matchers: [alertname=Down], target_matchers: [alertname=Slow]}
        time_intervals:
          - name: morning
            time_intervals: [{weekdays: [saturday], times: [{start_time: '07:00', end_time: '08:02'}]}]
        """

    init(_ flags: String...) throws { try self.init(file: Self.interfaceFile, flags: flags) }

    /// A request below `/api/amserver/v1/`; with a body, a POST.
    mutating func call(_ path: String, _ body: String? = nil) -> HTTPResponse {
        respond(HTTPRequest(body == nil ? "GET" : "POST", "/api/amserver/v1/" + path, json: body))
    }

    mutating func json(_ path: String, _ body: String? = nil) throws -> JSONValue {
        let response = call(path, body)
        #expect(response.status == 200)
        return try JSONValue(parsing: bytes(response))
    }

    /// Posts an alert. Returns its fingerprint.
    @discardableResult
    mutating func fire(_ name: String, team: String = "ops", for duration: GoDuration = .hours(1)) -> String {
        let body = """
            [{"labels":{"alertname":"\(name)","team":"\(team)"},"startsAt":"\(now.wall.apiText())",
            "endsAt":"\((now.wall + duration).apiText())"}]
            """
        let response = respond(HTTPRequest("POST", "/api/v2/alerts", json: body))
        #expect(response.status == 200)
        return Fingerprint(of: ["alertname": name, "team": team]).description
    }

    /// Lets 10 s pass, and ends the attempts to notify that have begun.
    mutating func endAttempt(_ result: DeliveryOutcome.Result) {
        pass(.seconds(10))
        for case .deliver(let notification) in exchange(&effects, with: []) {
            take(.delivered(DeliveryOutcome(id: notification.id, result: result, seconds: 1)))
        }
    }

    /// Posts a silence of one minute.
    @discardableResult
    mutating func silence(_ name: String, headers: [(String, String)] = []) -> HTTPResponse {
        let body = """
            {"matchers":[{"name":"alertname","value":"\(name)","isRegex":false}],"createdBy":"posted",
            "comment":"c","startsAt":"\(now.wall.apiText())","endsAt":"\((now.wall + .minutes(1)).apiText())"}
            """
        return respond(HTTPRequest("POST", "/api/v2/silences", headers, json: body))
    }
}

extension JSONValue {
    /// The values at paths such as `routes.0.id`, as JSON without quotes; `-` stands for a missing one.
    func shown(_ paths: String...) -> String {
        paths.map { path in
            let value = path.split(separator: ".").reduce(Optional(self)) { value, key in
                if let index = Int(key) { value?[index] } else { value?[String(key)] }
            }
            var json: [UInt8] = []
            value?.append(to: &json)
            return value == nil ? "-" : String(decoding: json, as: UTF8.self).filter { !"\"\\".contains($0) }
        }.joined(separator: " ")
    }
}
