import AMCore
import AMText
import Testing

@testable import AMNotify

/// Mail servers that accept some recipients, and defer or reject others.
@Suite struct DeferredRecipientTests {
    /// `a` has the mail, `b` is deferred.
    private static func deferred(_ alerts: [NotifiedAlert] = [Attempts.firing]) async throws -> MailRig {
        let rig = try MailRig()
        rig.setReply("b", 451)
        await rig.attempt(alerts)
        return rig
    }

    private static let other = Attempts.alert(["alertname": "Disk", "pod": "b"])

    @Test(arguments: [450, 451, 452])
    func `a deferred recipient is retried alone until it gets the mail`(_ code: Int) async throws {
        let rig = try MailRig()
        rig.setReply("b", code)
        let failure = "the mail has not reached b@x.test yet, the others have it: \(code) \"later\""
        for minute in 0..<30 {
            let alert = Attempts.alert(annotations: ["description": "full for \(minute) minutes"])
            #expect(await rig.attempt([alert]) == "retry, some reached: \(failure)")
            rig.wait(.minutes(1))
        }
        rig.setReply("b", 250)
        #expect(await rig.attempt() == "delivered")
        #expect(rig.seen.mails == ["a", "b"])
        #expect(await rig.attempt() == "delivered")
        #expect(rig.seen.mails.last == "a b")
    }

    @Test func `news go to everybody while a recipient is deferred`() async throws {
        var again = Attempts.firing
        again.startsAt = again.startsAt + .minutes(1)
        for alerts in [[Attempts.firing, Self.other], [Attempts.resolved], [again]] {
            let rig = try await Self.deferred()
            for _ in 0..<2 { await rig.attempt(alerts) }
            #expect(rig.seen.mails == ["a", "a"])
        }
    }

    @Test func `a step of an escalation and another group are news`() async throws {
        let rig = try await Self.deferred()
        await rig.attempt { $0.reason = .notAcknowledged }
        await rig.attempt { $0.groupKey = "other" }
        #expect(rig.seen.mails == ["a", "a", "a"])
    }

    @Test func `fewer alerts are no news`() async throws {
        let rig = try await Self.deferred([Attempts.firing, Self.other])
        await rig.attempt([Self.other])
        #expect(rig.seen.mails == ["a"])
    }

    @Test func `the others get their repetitions and no more, until the recipient is given up`() async throws
    {
        let rig = try MailRig()
        rig.setReply("b", 452, "mailbox full")
        var results: [String] = []
        for _ in 0...48 {
            results.append(await rig.attempt { $0.repeatInterval = .minutes(90) })
            rig.wait(.minutes(5))
        }
        #expect(rig.seen.mails == ["a", "a", "a"])
        #expect(results.dropLast().allSatisfy { $0.hasPrefix("retry") })
        #expect(results.last?.hasSuffix(#"recipients: b@x.test (given up: 452 "mailbox full")"#) == true)
        #expect(rig.seen.reported == ["b@x.test"])
    }

    @Test func `a server that fails between the retries causes no second mail`() async throws {
        let rig = try await Self.deferred()
        rig.change { $0.greets = false }
        #expect(await rig.attempt().hasPrefix("retry, some reached"))
        rig.change { $0.greets = true }
        rig.setReply("b", 250)
        await rig.attempt()
        #expect(rig.seen.mails == ["a", "b"])
    }

    @Test func `a mail whose retries have stopped is forgotten`() async throws {
        let rig = try await Self.deferred()
        rig.wait(UnfinishedMails.maxPause)
        await rig.attempt()
        #expect(rig.seen.mails == ["a", "a"])
    }

    @Test func `a refused recipient is reported once, and makes the delivery partial`() async throws {
        let rig = try MailRig("to: 'a@x.test, b@x.test, c@x.test'")
        rig.setReply("b", 451)
        rig.setReply("c", 550, "unknown")
        for _ in 0..<3 { await rig.attempt() }
        rig.setReply("b", 550, "gone")
        let names = #"b@x.test (550 "gone"), c@x.test (550 "unknown")"#
        #expect(await rig.attempt() == "partial: the mail did not reach 2 of 3 recipients: \(names)")
        #expect(rig.seen.reported == ["c@x.test", "b@x.test"])
        #expect(rig.seen.mails == ["a"])
    }

    @Test func `the text about refused recipients is bounded and has no secret`() async throws {
        let rig = try MailRig(
            "to: 'a@x.test, b@x.test', auth_username: u, auth_xoauth2: {client_id: i, token_url: 'http://t'}")
        rig.change { $0.token = "Bearer HUSH-HUSH" }
        rig.setReply("b", 550, String(repeating: "Bearer HUSH-HUSH ", count: 200))
        let result = await rig.attempt()
        #expect(result.utf8.count <= "partial: ".count + DeliveryAttempt.maxUnreachedBytes)
        #expect(result.contains("<secret>"))
        #expect(!result.contains("HUSH"))
    }

    @Test func `no more mails are remembered than there is room for`() {
        let mails = UnfinishedMails(capacity: 2)
        let now = Timestamp(seconds: 1_800_000_000)
        let email = IntegrationRef(kind: "email", index: 0, sendResolved: true)
        func keeps(_ group: String, at now: Timestamp) -> Bool {
            var notification = OneAttempt.notification(email, isResolved: false)
            notification.groupKey = group
            return mails.keep(mails.resume(notification, at: now), of: notification)
        }
        #expect(["a", "b", "c", "a"].map { keeps($0, at: now) } == [true, true, false, true])
        #expect(keeps("c", at: now + UnfinishedMails.maxPause))
    }
}
