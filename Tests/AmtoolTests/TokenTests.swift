import AMBytes
import AMConfig
import AMCore
import AMMessages
import AMText
import Testing

/// Tokens of `--web.access-file`.
struct TokenTests {
    @Test func `each token is new, and its line lets it in`() async throws {
        let lines = await FakeMachine().run("token", "prometheus").out.split(separator: "\n").map(String.init)
        try #require(lines.count == 2)
        let file = "tokens:\n  \(lines[1])\ngrants: [{to: [token:prometheus], can: [send]}]"
        let rules = try AccessFile(dialect: .fallback) { _ in nil }.read(Array(file.utf8))
        #expect(rules.tokens == [Digest.sha256(lines[0]): "prometheus"])
        let json = try JSONValue(parsing: Array(await FakeMachine().run("token", "a", "-o", "json").out.utf8))
        let token = try #require(json["token"]?.string)
        #expect(json["hash"]?.string == AccessFile.hash(of: token))
        #expect(token != lines[0])
        #expect(token.utf8.count > AccessFile.maxNameLength, "errors of the file repeat shorter texts")
    }

    @Test func `a name that the file would refuse is refused`() async {
        #expect(await FakeMachine().run("token", "a b").errors.contains("the name must be 1 to 32 letters"))
    }

    private static func machine() -> FakeMachine {
        FakeMachine(
            files: [
                "token": "of-file\r\n", "empty": "\n", "both": "of-file\na: ['sha256:00']\n",
                "tls.yml": "tls_config: {server_name: a}", "basic.yml": "basic_auth: {username: a}",
            ], environment: ["ALERTMANAGER_TOKEN": "of-variable"])
    }

    @Test(arguments: [
        ([], "of-variable"), (["--token-file=token"], "of-file"),
        (["--token-file=token", "--http.config.file=tls.yml"], "of-file"),
    ])
    func `the token of the file or the variable is sent, and not logged`(flags: [String], token: String) async
    {
        let machine = Self.machine()
        let outcome = await machine.run(["silence", "query", "-v"] + flags)
        #expect(machine.authorizations == [.credentials(type: "Bearer", .inline(token))])
        #expect(!outcome.errors.contains(token))
    }

    @Test(arguments: [
        ("--token-file=none", "open none: no such file"),
        ("--token-file=empty", "--token-file empty must have one token"),
        ("--token-file=both", "--token-file both must have one token"),
        ("--http.config.file=basic.yml", "ALERTMANAGER_TOKEN and the credentials of http.config.file"),
        ("--alertmanager.url=http://a:b@localhost", "ALERTMANAGER_TOKEN and basic authentication"),
    ])
    func `an unusable token is refused before any request`(flag: String, error: String) async {
        let machine = Self.machine()
        #expect(await machine.run("silence", "query", flag).errors.contains(error))
        #expect(machine.authorizations == [])
    }

    @Test(arguments: [
        (400, "silence_policy.max_duration: at most 1d"), (401, "wrong"), (403, "the right silence"),
    ])
    func `the reason of a refusal is shown`(status: Int, reason: String) async {
        let machine = FakeMachine { _, _, _ in (status, "\"\(reason)\"\n") }
        let outcome = await machine.run("silence", "add", "a=b", "-c", "c")
        #expect(outcome.errors.contains(reason))
        #expect(outcome.code == 1)
    }
}
