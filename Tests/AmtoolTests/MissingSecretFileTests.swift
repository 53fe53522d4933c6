import AMTesting
import Testing

/// `config test` needs no file with a secret.
@Suite struct MissingSecretFileTests {
    private static let examples = "../../examples/integrations"
    private static let telegram = "telegram_configs: [{bot_token_file: /s/token, chat_id_file: FILE}]"
    private static let ntfy = "ntfy_configs: [{server_url: 'http://127.0.0.1/', topic_file: FILE}]"
    private static let webhook = "webhook_configs: [{url_file: /s/url, signing_secret_file: FILE}]"

    private static func run(
        _ configuration: String, receiver: Substring = "team", checks: String = "", flags: [String] = [],
        files: [String: String] = [:]
    ) async -> FakeMachine.Outcome {
        let suite = """
            config: am.yml
            tests:
            - name: the receiver is notified
              alerts: [{labels: {alertname: Disk1Full}}]
              until: 1m
              expect: [{at: 30s, receiver: \(receiver), firing: 1, \(checks)}]
            """
        let all = files.merging(["d/am.yml": configuration, "d/t.yml": suite]) { $1 }
        return await FakeMachine(files: all).run(["config", "test", "d/t.yml"] + flags)
    }

    private static func configuration(_ integrations: String, file: String = "/s/file") -> String {
        "{route: {receiver: team}, receivers: [{name: team, \(integrations.replacing("FILE", with: file))}]}"
    }

    @Test(arguments: try VectorFile.list(examples))
    func `each example passes without its files`(name: String) async throws {
        let example = try VectorFile.text(Self.examples + "/" + name)
        let receiver = try #require(example.firstMatch(of: /\n  receiver: (\S+)/)).1
        let outcome = await Self.run(example, receiver: receiver)
        #expect(outcome.code == 0, "\(outcome)")
    }

    @Test(arguments: [telegram, ntfy, webhook], ["/s/file", "relative", "'123'"])
    func `a setting that requires a form passes without its file`(integration: String, file: String) async {
        let outcome = await Self.run(
            Self.configuration(integration, file: file), checks: "contains: Disk1Full")
        #expect(outcome.code == 0, "\(outcome)")
    }

    @Test(arguments: [telegram, ntfy, webhook])
    func `the setting may come from an alias, or from a file of a directory`(integration: String) async {
        let receivers = "[&first {name: first, \(integration)}, {<<: *first, name: team}]"
        #expect(await Self.run("{route: {receiver: team}, receivers: \(receivers)}").code == 0)
        let outcome = await Self.run(
            "{route: {receiver: team}, receivers: [{name: first}]}", flags: ["--config.dir=teams"],
            files: ["teams/a.yml": "receivers: [{name: team, \(integration)}]"])
        #expect(outcome.code == 0, "\(outcome)")
    }

    @Test(arguments: [(telegram, "chat_id"), (ntfy, "topic")])
    func `a placeholder is redacted, and hides no other text`(integration: String, field: String) async {
        let configuration = Self.configuration(integration)
        #expect(await Self.run(configuration, checks: "fields: {\(field): <secret>}").code == 0)
        let failed = await Self.run(configuration, checks: "contains: absent")
        #expect(failed.code == 1 && !failed.out.contains("Disk<secret>"), "\(failed)")
        #expect(await Self.run(configuration, checks: "contains: Disk<secret>Full").code == 1)
    }

    @Test(arguments: [(telegram, "-100200300"), (ntfy, "database"), (webhook, "whsec_c2lnbmluZw==")])
    func `a file that exists is used, even if it is invalid`(integration: String, valid: String) async {
        let configuration = Self.configuration(integration)
        #expect(await Self.run(configuration, files: ["/s/file": valid]).code == 0)
        #expect(await Self.run(configuration, files: ["/s/file": "not valid"]).code == 1)
    }
}
