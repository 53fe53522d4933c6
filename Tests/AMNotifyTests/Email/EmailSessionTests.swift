import AMBytes
import AMCore
import AMMessages
import AMTesting
import AMText
import Testing

/// The greeting, the login and the subject of a mail.
@Suite struct EmailSessionTests {
    /// The configuration below a heading of the manual.
    private static func example(_ heading: String) throws -> MailRig {
        let page = try VectorFile.text("../../docs/reference/delivery.md")
        let section = try #require(page.components(by: "### \(heading)\n").dropFirst().first)
        let code = try #require(section.components(by: "```yaml\n").dropFirst().first)
        return try MailRig(configuration: code.components(by: "```")[0])
    }

    @Test(arguments: [("Exchange Online", "smtp.office365.com", 1_600), ("Gmail", "smtp.gmail.com", 1_024)])
    func `the examples of the manual log in with a long token`(_ name: String, _ host: String, _ length: Int)
        async throws
    {
        let rig = try Self.example(name)
        let token = "Bearer " + String(repeating: "t", count: length)
        rig.change { $0.token = token }
        let credentials = Base64.standard.encode(
            Array("user=alerts@example.org\u{1}auth=\(token)\u{1}\u{1}".utf8))
        #expect(await rig.attempt() == "delivered")
        #expect(rig.seen.servers.map(\.host) == [host])
        #expect(
            Array(rig.seen.lines.dropFirst().prefix(4)) == [
                "STARTTLS", "EHLO localhost", "AUTH XOAUTH2", credentials,
            ])
    }

    @Test func `the example for Exchange Online asks for a token of the application`() async throws {
        let rig = try Self.example("Exchange Online")
        await rig.attempt()
        let request = try #require(rig.seen.tokenRequests.first)
        #expect(request.scopes == ["https://outlook.office365.com/.default"])
        #expect(request.grant == .clientCredentials(secret: .file("/etc/amserver/exchange-secret")))
    }

    @Test func `the example for Gmail asks for a token of the mailbox`() async throws {
        let rig = try Self.example("Gmail")
        await rig.attempt()
        let request = try #require(rig.seen.tokenRequests.first)
        let assertion = OAuth2Options.Assertion(
            key: .file("/etc/amserver/gmail-key.pem"), issuer: request.clientID,
            claims: [.init(name: "sub", json: #""alerts@example.org""#)])
        #expect(request.scopes == ["https://mail.google.com/"])
        #expect(request.grant == .jwtBearer(assertion))
    }

    @Test(arguments: [(369, false), (370, true), (3_000, true)])
    func `a password that makes the command longer than 512 bytes follows it`(_ length: Int, _ follows: Bool)
        async throws
    {
        let password = String(repeating: "p", count: length)
        let rig = try MailRig("to: a@x.test, auth_username: u, auth_password: \(password)")
        #expect(await rig.attempt() == "delivered")
        #expect(rig.seen.lines.contains("AUTH PLAIN") == follows)
    }

    @Test func `a missing greeting is retried, and each retry waits twice as long`() async throws {
        let rig = try MailRig()
        rig.change { $0.greets = false }
        for number in 1...3 {
            let outcome = await rig.attempt { $0.attempt = number }
            #expect(outcome.hasPrefix("retry") && outcome.hasSuffix("i/o timeout"))
        }
        #expect(rig.seen.servers.map(\.greetingMilliseconds) == [60_000, 120_000, 240_000])
    }

    @Test func `a subject and a list of mailboxes from several lines are one line`() async throws {
        let rig = try MailRig(
            #"to: a@x.test, headers: {subject: "\n  {{ .Status }}\r\n \n  Disk full\n", "#
                + #"Cc: "c@x.test,\nd@x.test\n"}"#
        )
        await rig.attempt()
        let lines = rig.seen.message.components(by: "\r\n")
        #expect(lines.contains("Subject: firing Disk full"))
        #expect(lines.contains("Cc: c@x.test, d@x.test"))
    }
}
