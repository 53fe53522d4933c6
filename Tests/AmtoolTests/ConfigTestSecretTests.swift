import Testing

/// `config test` compares the text that is sent, and prints no secret.
@Suite struct ConfigTestSecretTests {
    /// Runs one expectation against a message to ntfy, whose topic is a secret.
    private static func run(_ expectation: String, summary: String) async -> FakeMachine.Outcome {
        let configuration: String = """
            route: {receiver: phone}
            receivers:
            - name: phone
              ntfy_configs:
              - {server_url: 'http://127.0.0.1/', topic: database, message: '{{ .CommonAnnotations.summary }}'}
            """
        let suite: String = """
            config: am.yml
            tests:
            - name: the page names the problem
              alerts: [{labels: {alertname: Down}, annotations: {summary: '\(summary)'}}]
              until: 1m
              expect: [{at: 30s, receiver: phone, \(expectation)}]
            """
        return await FakeMachine(files: ["am.yml": configuration, "t.yml": suite]).run([
            "config", "test", "t.yml",
        ])
    }

    private static let withSecret: [(String, Bool)] = [
        ("contains: The database is down", true), ("contains: The <secret> is down", true),
        ("contains: The database is up", false), ("lacks: The database is down", false),
        ("lacks: database", false), ("lacks: <secret>", true),
        ("fields: {message: The database is down}", true), ("fields: {message: The <secret> is down}", true),
        ("fields: {message: The database is up}", false), ("fields: {message: {matches: 'data.ase'}}", true),
        ("fields: {message: {lacks: base is}}", false), ("fields: {body: {lacks: database}}", false),
        ("fields: {topic: database}", true), ("fields: {topic: <secret>}", true),
        ("fields: {topic: other}", false), ("fields: {topic: {lacks: data}}", false),
    ]

    @Test(arguments: withSecret)
    func `a secret in the text does not change the verdict`(expectation: String, passes: Bool) async {
        let outcome: FakeMachine.Outcome = await Self.run(expectation, summary: "The database is down")
        #expect(outcome.code == (passes ? 0 : 1))
        #expect(!outcome.out.contains("database"))
    }

    @Test(arguments: [
        ("lacks: database", true), ("contains: database", false), ("contains: <secret>", false),
    ])
    func `a check without a field's name skips the topic`(expectation: String, passes: Bool) async {
        #expect(await Self.run(expectation, summary: "The disk is full").code == (passes ? 0 : 1))
    }

    @Test(arguments: ["contains: absent", "fields: {message: absent}"])
    func `a value that the report cuts shows no part of a secret`(expectation: String) async {
        let filler: String = String(repeating: "x", count: 1_995)
        let outcome: FakeMachine.Outcome = await Self.run(expectation, summary: filler + "database is down")
        #expect(outcome.out.contains(filler + "<se"))
        #expect(!outcome.out.contains("xdat"))
    }

    /// The field `site` has the text of the alert, which equals a variable of another receiver.
    @Test(arguments: [
        ("contains: production", true), ("lacks: production", false), ("contains: absent", false),
    ])
    func `a variable or a named secret is hidden, and is still searched`(expectation: String, passes: Bool)
        async
    {
        let configuration: String = """
            route: {receiver: hook}
            receivers:
            - name: hook
              webhook_configs:
              - url: 'http://127.0.0.1/'
                payload: {site: '{{ .CommonLabels.site }}', api_key: HUSH-key, team: '${TEAM}'}
            - name: other
              webhook_configs: [{url: 'http://127.0.0.1/', form: {site: '${SITE}'}}]
            """
        let suite: String = """
            config: am.yml
            tests:
            - name: the page names the site
              alerts: [{labels: {alertname: Down, site: production}}]
              until: 1m
              expect: [{at: 30s, receiver: hook, \(expectation)}]
            """
        let machine = FakeMachine(
            files: ["am.yml": configuration, "t.yml": suite],
            environment: ["SITE": "production", "TEAM": "HUSH-team"])
        let outcome = await machine.run([
            "config", "test", "--config.expand-env", "-o", "extended", "t.yml",
        ])
        #expect(outcome.code == (passes ? 0 : 1), "\(outcome)")
        #expect(!outcome.out.contains("HUSH"))
    }
}
