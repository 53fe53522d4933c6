import AMCore
import AMMessages
import AMNotify
import Testing

/// A page that has skipped the backlog must not wait behind the same storm for a connection.
struct ConnectionOwnerTests {
    @Test(arguments: [(false, "r/webhook[0]"), (true, "quiet routes of r/webhook[0]")])
    func `a request has another owner if it has skipped the backlog`(hasSkipped: Bool, owner: String)
        async throws
    {
        let attempt = try await OneAttempt(
            "webhook", "{url: 'http://127.0.0.1/'}", change: { $0.hasSkippedBacklog = hasSkipped },
            service: OneAttempt.responding(200))
        #expect(attempt.sent.map(\.owner) == [owner])
    }

    @Test(arguments: [(false, "r/email[0]"), (true, "quiet routes of r/email[0]")])
    func `an SMTP session has another owner if it has skipped the backlog`(hasSkipped: Bool, owner: String)
        async throws
    {
        let rig = try MailRig()
        await rig.attempt(adjust: { $0.hasSkippedBacklog = hasSkipped })
        #expect(rig.seen.servers.map(\.owner) == [owner])
    }
}
