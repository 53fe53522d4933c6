import AMNotify
import AMText
import Testing

@testable import AMConfig

/// What the printed configuration hides besides its secret settings.
struct PrintMaskTests {
    private static let hook: String = "webhook_configs: [{url: 'http://127.0.0.1/', "

    private static func load(
        _ receiver: String, top: String = "", _ value: String = ""
    ) throws -> Configuration<any Integration> {
        let added: [String: String] = ["a.yml": "receivers: [{name: team, \(receiver)}]"]
        return try TeamFiles(main: TeamFiles.plain + top, added: added, variables: ["X": value]).load()
    }

    /// Each row has the keys of a receiver, and other sections.
    private static let places: [(String, String)] = [
        (hook + "form: {p: '${X}'}}]", ""), (hook + "body: 'login=${X}&a=b'}]", ""),
        (hook + "payload: {a: [{b: '${X}'}]}}]", ""),
        (hook + "http_config: {http_headers: {X-Tickets: {values: ['${X}']}}}}]", ""),
        ("pagerduty_configs: [{routing_key: k, url: 'http://127.0.0.1/${X}'}]", ""),
        ("email_configs: [{to: a@b, from: a@b, smarthost: 'a:25'}]", "global: {smtp_auth_username: '${X}'}"),
        ("<<: {" + hook + "form: {p: '${X}'}}]}", ""),
        ("", "tracing: {endpoint: '127.0.0.1:1', headers: {X-Tenant: {values: ['${X}']}}}"),
        ("", "event_recorder: {kafka_outputs: [{brokers: [b], topic: t, client_id: '${X}'}]}"),
    ]

    @Test(arguments: places.indices, ["hunterhunter", "Zq7"])
    func `a variable is hidden whatever its name and length`(index: Int, value: String) throws {
        let loaded = try Self.load(Self.places[index].0, top: Self.places[index].1, value)
        #expect(!loaded.original.contains(value), "\(loaded.original)")
        #expect(loaded.maskedValues.value.contains(Secret(value)))
    }

    @Test(arguments: [
        ("pagerduty_configs: [{routing_key: k, url: '${X}'}]", "http://me:password@127.0.0.1/7654321"),
        ("telegram_configs: [{bot_token: k, chat_id: '${X}'}]", "7654321"),
    ])
    func `a variable is hidden in the form in which it is printed`(receiver: String, value: String) throws {
        #expect(try !Self.load(receiver, value).original.contains("7654321"))
    }

    @Test func `a variable stays visible in routes and names, and is a secret only if an integration has it`()
        throws
    {
        for (channel, isSecret) in [("*site", true), ("other", false)] {
            let main = """
                route: {receiver: &site '${X}', routes: [{matchers: ['site="${X}"']}]}
                receivers: [{name: '${X}', \(Self.hook)form: {site: \(channel) }}]}]
                """
            let loaded = try TeamFiles(main: main, variables: ["X": "production"]).load()
            for line in ["receiver: production", #"- site="production""#, "- name: production"] {
                #expect(loaded.original.contains(line))
            }
            #expect(loaded.original.contains("site: <secret>") == isSecret)
            #expect(loaded.maskedValues.value.contains(Secret("production")) == isSecret)
        }
    }

    @Test func `a key that nobody has declared public is masked`() {
        let key = YAMLOutput.Pair(key: .text("api_key"), value: .text("7654321"))
        for scope in [SecretScope.document, .receivers] {
            var mask = PrintMask(ConfidentialVariables())
            let masked = mask.masked(.fields([.init(key: "new_section", value: .map([key]))]), in: scope)
            #expect(YAMLEmitter.text(of: masked) == "new_section:\n  api_key: <secret>\n")
        }
    }

    @Test func `a variable in a public section is no secret`() throws {
        let main = """
            route: {receiver: '${X}'}
            inhibit_rules: [{equal: ['${X}']}]
            templates: ['${X}']
            mute_time_intervals: [{name: '${X}'}]
            time_intervals: [{name: 'a${X}'}]
            heartbeats: [{name: '${X}', timeout: 5m}]
            inbound_webhooks: [{name: '${X}', lasts: 1h, labels: {alertname: a}}]
            receivers:
            - {name: '${X}', user: '${X}', labels: {a: '${X}'}, webhook_configs: [{url: 'http://127.0.0.1/'}]}
            - name: rota
              on_call: [{receivers: ['${X}']}]
              announce: ['${X}']
              escalate: [{receiver: '${X}', after: 5m}]
            """
        let loaded = try TeamFiles(main: main, variables: ["X": "production"]).load()
        #expect(loaded.maskedValues.value == loaded.declaredSecrets)
    }

    @Test func `a short variable hides no other text`() throws {
        let original = try Self.load(Self.hook + "form: {a: 'v${X} of 1', b: v1}}]", "1").original
        #expect(original.contains("a: v<secret> of 1\n") && original.contains("b: v1\n"))
    }

    @Test(arguments: [
        hook + "form: {api_key: '7654321'}}]", hook + "payload: {auth: {user: [7654321]}}}]",
        hook + "http_config: {http_headers: {X-Auth-Token: {values: ['7654321']}}}}]",
        hook + "http_config: {oauth2: {client_id: a, token_url: 'http://127.0.0.1/?code=7654321'}}}]",
        hook
            + "http_config: {oauth2: {client_id: a, token_url: b, endpoint_params: {assertion: '7654321'}}}}]",
        "pagerduty_configs: [{routing_key: k, url: 'http://127.0.0.1/?a=b&token=7654321#c'}]",
        "pagerduty_configs: [{routing_key: k, client_url: '{{ .ExternalURL }}?sig=7654321&a={{ .Status }}'}]",
        "pagerduty_configs: [{routing_key: k, details: {Password: '7654321'}}]",
    ])
    func `a field, header or parameter with the name of a secret is hidden`(receiver: String) throws {
        let loaded = try Self.load(receiver)
        #expect(!loaded.original.contains("7654321"), "\(loaded.original)")
        #expect(loaded.maskedValues.value.contains(Secret("7654321")))
    }

    @Test(arguments: [
        (hook + "form: {team: database}}]", "team: database"),
        (hook + "form: {dedup_key: '{{ .GroupKey }}'}}]", "dedup_key: '{{ .GroupKey }}'"),
        (hook + "form: {token: '{{ print \"a\" }}'}}]", "token: <secret>"),
        (hook + "payload: {bypass: true, token_type: jwt}}]", "bypass: true\n      token_type: jwt"),
        (hook + "http_config: {http_headers: {X-Token: {files: [/run/t]}}}}]", "- /run/t"),
        (hook + "body: 'Why? key=a'}]", "body: Why? key=a"),
        (hook + "body: 'h?a=b&key=c&code={{ .Status }}'}]", "h?a=b&key=<secret>&code={{ .Status }}"),
        ("labels: {author: platform}", "author: platform"),
        ("sns_configs: [{phone_number: '+15550101234', sigv4: {region: r}}]", "phone_number: '***1234'"),
    ])
    func `what is no secret stays visible`(receiver: String, shown: String) throws {
        let original = try Self.load(receiver).original
        #expect(original.contains(shown), "\(original)")
    }

    @Test func `a value that a missing space has made part of a key is not shown`() {
        let files = TeamFiles(added: [
            "a.yml": "receivers: [{name: a, pagerduty_configs: [{routing_key:hunter2}]}]"
        ])
        #expect(
            files.rejection?.hasSuffix("field routing_key:<secret> not found in type pagerduty.plain") == true
        )
        #expect(files.checked.explanation.contains("put a space after the colon"))
        #expect(!files.checked.explanation.contains("hunter"))
    }

    @Test(arguments: [
        ("routing_key=hunter2", "routing_key=<secret>"), ("routing_key hunter2", "routing_key <secret>"),
        ("routing_key-hunter2", "routing_key-<secret>"), ("routing_key = hunter2:x", "routing_key <secret>"),
        ("routing_key：hunter2", "routing_key：<secret>"), ("routng_key;hunter2", "routng_key;<secret>"),
        ("send-resolved: true", "send-resolved"), ("Send Resolved: true", "Send Resolved"),
        ("repeat-interval: 1h", "repeat-<secret>"), ("routing_keys_2: a", "routing_keys_2"),
        ("my-key: a", "my-key"), ("550e8400-hunter2", "<secret>"),
    ])
    func `an unknown name is cut at the first character that no field has, unless it is a misspelled field`(
        entry: String, shown: String
    ) {
        let files = TeamFiles(added: ["a.yml": "receivers: [{name: a, pagerduty_configs: [{\(entry)}]}]"])
        #expect(files.rejection?.hasSuffix("field \(shown) not found in type pagerduty.plain") == true)
        #expect(!files.checked.explanation.contains("hunter"))
    }
}
