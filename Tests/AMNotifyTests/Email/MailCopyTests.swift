import AMCore
import AMText
import Testing

/// The headers `Cc`, `Bcc` and `Subject`.
@Suite struct MailCopyTests {
    private static func rig() throws -> MailRig {
        try MailRig("to: 'a@x.test, b@x.test', html: '', text: t, headers: {Cc: c@x.test, bcc: d@x.test}")
    }

    @Test(arguments: [
        (#"Cc: '"Lead, db" <c@x.test>', Bcc: '{{ "hidden@x.test" }}'"#, "a c hidden"),
        ("Cc: 'A@X.test, c@x.test', Bcc: 'c@x.test, hidden@x.test, hidden@x.test'", "a c hidden"),
        ("Cc: 'nobody, c@x.test', Bcc: '{{ .No.Such }}'", "a c"),
        ("Cc: '{{ .CommonLabels.owner }},', Bcc: '', To: shown@x.test", "a"),
    ])
    func `each address gets the email once, and Bcc is not sent`(headers: String, recipients: String)
        async throws
    {
        let rig = try MailRig("to: a@x.test, html: '', text: t, headers: {\(headers)}")
        #expect(await rig.attempt() == "delivered")
        #expect(rig.seen.mails == [recipients])
        #expect(rig.seen.message.contains("Cc: "))
        #expect(!rig.seen.message.contains("Bcc") && !rig.seen.message.contains("hidden"))
    }

    @Test(arguments: [451, 452, 550])
    func `a rejected copy is logged, and not retried`(code: Int) async throws {
        let rig: MailRig = try Self.rig()
        rig.setReply("c", code)
        #expect(await rig.attempt() == "delivered")
        #expect(rig.seen.mails == ["a b d"])
        #expect(rig.seen.reported == ["c@x.test"])
    }

    @Test(arguments: [451, 550])
    func `copies go with the first email that an address in to accepts`(code: Int) async throws {
        let rig: MailRig = try Self.rig()
        for name in ["a", "b"] { rig.setReply(name, code) }
        #expect(await rig.attempt().hasPrefix("retry: send RCPT command"))
        rig.setReply("a", 250)
        rig.setReply("b", 451)
        #expect(await rig.attempt().hasPrefix("retry, some reached"))
        rig.setReply("b", 250)
        #expect(await rig.attempt() == "delivered")
        #expect(rig.seen.mails == ["a c d", "b"])
    }

    @Test(arguments: [false, true])
    func `a copy that breaks the session or spoils the message does not stop the email`(breaks: Bool)
        async throws
    {
        let rig: MailRig = try Self.rig()
        rig.change { state in
            if breaks { state.fatalRecipient = "d" } else { state.messageReplies["d"] = 554 }
        }
        #expect(await rig.attempt() == "delivered")
        #expect(rig.seen.mails == ["a b"])
        #expect(rig.seen.reported == ["c@x.test", "d@x.test"])
    }

    /// The attempt has 300 s. The last timeout is that of QUIT.
    @Test func `only the copies have a short timeout`() async throws {
        let (rig, plain) = (try Self.rig(), try MailRig())
        #expect(await [rig.attempt(), plain.attempt()] == ["delivered", "delivered"])
        #expect(rig.seen.timeouts.dropLast() == [8_000, 300_000] && plain.seen.timeouts.count == 1)
    }

    @Test func `a message that is deferred keeps its copies for the retry`() async throws {
        let rig: MailRig = try Self.rig()
        rig.change { $0.messageReplies["a"] = 451 }
        #expect(await rig.attempt().hasPrefix("retry: delivery failure: 451"))
        rig.change { $0.messageReplies.removeAll() }
        #expect(await rig.attempt() == "delivered")
        #expect(rig.seen.mails == ["a b c d"] && rig.seen.servers.count == 2)
    }

    @Test(arguments: [421, 451, 452])
    func `a retry that is deferred too is sent at once without copies`(code: Int) async throws {
        let rig: MailRig = try Self.rig()
        rig.change { $0.messageReplies["d"] = code }
        #expect(await rig.attempt().hasPrefix("retry: delivery failure: \(code)"))
        #expect(await rig.attempt { $0.attempt = 2 } == "delivered")
        #expect(rig.seen.mails == ["a b"] && rig.seen.reported == ["c@x.test", "d@x.test"])
    }

    @Test func `a server that defers every message does not cost the copies`() async throws {
        let (rig, plain) = (try Self.rig(), try MailRig())
        for one in [rig, plain] {
            one.change { $0.messageReplies["a"] = 451 }
            #expect(await one.attempt { $0.attempt = 2 }.hasPrefix("retry: delivery failure: 451"))
        }
        #expect(plain.seen.servers.count == 1)
        rig.change { $0.messageReplies.removeAll() }
        #expect(await rig.attempt { $0.attempt = 3 } == "delivered")
        #expect(rig.seen.mails == ["a b c d"] && rig.seen.reported.isEmpty)
    }

    @Test func `the body is rendered after the greeting, and once for both sessions`() async throws {
        let rig = try MailRig("to: a@x.test, html: '', text: '{{ .No.Such }}', headers: {Cc: c@x.test}")
        rig.change { $0.greets = false }
        #expect(await rig.attempt().hasPrefix("retry"))
        #expect(rig.seen.failedFields.isEmpty)
        rig.change { ($0.greets, $0.messageReplies) = (true, ["c": 554]) }
        #expect(await rig.attempt() == "delivered")
        #expect(rig.seen.servers.count == 3 && rig.seen.failedFields == ["text"])
    }

    @Test(arguments: [
        ("{{ .CommonAnnotations.none }}", "[FIRING:1] A"), ("[{{ .CommonLabels.none }}] ", "[FIRING:1] A"),
        ("{{ .Status }}", "firing"), ("", ""),
    ])
    func `a subject that renders empty gets the plain title, and the body stays`(
        template: String, subject: String
    )
        async throws
    {
        let rig = try MailRig("to: a@x.test, html: '', text: own words, headers: {Subject: '\(template)'}")
        await rig.attempt()
        #expect(rig.seen.message.contains("\r\nSubject: \(subject)\r\n"))
        #expect(rig.seen.message.contains("own words"))
    }
}
