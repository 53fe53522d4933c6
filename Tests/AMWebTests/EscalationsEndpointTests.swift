import AMMessages
import AMText
import Testing

@Suite struct EscalationsEndpointTests {
    private static let file = """
        route:
          receiver: chat
          group_wait: 10s
          routes:
          - matchers: [team=db]
            routes: [{matchers: [severity=page], receiver: duty, escalate: [{after: 15m, receiver: chat}]}]
        receivers:
        - {name: chat, webhook_configs: [{url: 'http://127.0.0.1/', notify_handover: true}]}
        - {name: duty, on_call: [{receivers: [phone]}], announce: [chat]}
        - {name: phone, webhook_configs: [{url: 'http://127.0.0.1/'}, {url: 'http://127.0.0.1/', after: 5m}]}
        - {name: unused}
        """

    @Test func `a call is called a call`() throws {
        var server = try TestServer(
            file: """
                global: {twilio_account_sid: AC1, twilio_auth_token: t, twilio_from: '+12125550100'}
                route: {receiver: phone, group_wait: 1s}
                receivers:
                - name: phone
                  twilio_configs: [{to: '+12125550101'}, {to: '+12125550101', call: true, after: 5m}]
                """)
        _ = server.respond(HTTPRequest("POST", "/api/v2/alerts", json: #"[{"labels":{"alertname":"A"}}]"#))
        server.pass(.seconds(2))
        let chains = text(server.respond(HTTPRequest("GET", "/api/amserver/v1/escalations")))
        #expect(chains.contains(#""index":0,"medium":"text message""#))
        let explained = text(server.respond(HTTPRequest("GET", "/api/amserver/v1/explain")))
        #expect(explained.contains(#""integration":"twilio[1]","medium":"call""#))
    }

    @Test(arguments: [
        #""routes":[{"id":2,"matchers":[{"#, #""name":"team""#, #""name":"severity""#,
        #""steps":[{"receiver":"chat","after":900,"if":"unacknowledged"}]}],"#,
        #"{"name":"duty","members":["phone"],"announce":["chat"],"integrations":[]}"#,
        #"{"name":"webhook","index":1,"after":300,"notifyHandover":false}]}]}"#,
    ])
    func `it lists the routes that page, with the receivers that they reach`(part: String) throws {
        var server = try TestServer(file: Self.file)
        let body = text(server.respond(HTTPRequest("GET", "/api/amserver/v1/escalations")))
        #expect(body.contains(part), "\(body)")
    }

    @Test func `the explanation says when an integration with after is due`() throws {
        var server = try TestServer(file: Self.file)
        let alert = #"[{"labels":{"team":"db","severity":"page"},"endsAt":"2099-01-01T00:00:00Z"}]"#
        _ = server.respond(HTTPRequest("POST", "/api/v2/alerts", json: alert))
        server.pass(.seconds(15))
        let body = text(server.respond(HTTPRequest("GET", "/api/amserver/v1/explain")))
        let next =
            #""next":[{"receiver":"duty","member":"phone","integration":"webhook[1]","at":"2026-11-21T08:05:10"#
        #expect(body.contains(next), "\(body)")
    }
}
