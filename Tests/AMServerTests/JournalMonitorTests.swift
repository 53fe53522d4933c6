import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMServer
@testable import AMStore

/// A disk that passes the probe, and on which the whole state still cannot be written.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct JournalMonitorTests {
    @Test func `a rewrite that fails after more than the pause keeps back no response and no notification`()
        async throws
    {
        let receiver = try TestReceiver()
        let pause = GoDuration.milliseconds(20)
        let node = try TestNode(TestNode.configuration(receiver)) { options in
            options.journalProbe = pause
            // Only a rewrite renames a file.
            options.journal.calls.rename = { _, _ in
                _ = ConditionLock(false).wait(until: SystemClock.steady() + pause) { $0 ? true : nil }
                return EIO
            }
        }
        unlink(node.directory.path + "/data/amserver.db-wal")
        #expect(try await node.post("During").status == 200)
        #expect(await receiver.next() != nil)
        #expect(try await node.silence("Refused").status == 503)
        node.server.stop()
        #expect(node.log.messages.contains { $0.hasPrefix("ERROR \"The journal cannot be written") })
    }
}
