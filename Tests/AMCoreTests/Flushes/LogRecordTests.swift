import AMText
import Testing

@testable import AMCore
@testable import AMModel

struct LogRecordTests {
    private static let time = Timestamp(seconds: 1_800_000_000, nanoseconds: 5)
    private static let id = IntegrationID(receiver: "a b/c", kind: "twilio", index: 1)
    private static let link = AckLink(groupHash: .max, receiverHash: 7, latestStart: time, sentAt: .zero)

    @Test(arguments: [
        LogRecord.beat(heartbeat: "backup"), .awaited(heartbeat: "backup", since: time),
        .handover(
            HandoverNotice(onCall: "a/b", participant: "c d", previous: "", since: time, kind: .handover),
            to: id),
        .handover(
            HandoverNotice(onCall: "a/change", participant: "c", previous: "d", since: time, kind: .reminder),
            to: id),
        .handover(
            HandoverNotice(
                onCall: "a/change/b", participant: id.receiver, previous: "", since: time,
                kind: .change(summary: "")), to: id),
        .status(LoggedStatus(flushedAt: time, hasFailed: true, since: .zero), groupKey: "{}:{}", id),
        .bundle(Bundle(links: [link, link])), .fetching(hasFailed: true, source: id.name, node: "node/1 a"),
        .inboundAlert(Fingerprint(rawValue: 7), InboundOrigin(webhook: "a", eventTime: time)),
        .inboundState(
            InboundState(
                origin: InboundOrigin(webhook: "a"), identity: ["a b": "c", "d": ""],
                firing: [Fingerprint(rawValue: 7)])),
    ])
    func `a record is read as it was written, and is no notification of a group`(record: LogRecord) {
        let entry = NotificationLog().entry(for: record, at: Self.time, life: .hours(1))
        #expect(LogRecord(entry) == record)
        #expect(!entry.key.isOfGroup)
    }

    /// Released versions read and write these.
    @Test func `keys and values keep their form`() {
        let status = LoggedStatus(flushedAt: Self.time, hasFailed: false, since: Self.time)
        let entry = NotificationLog().entry(
            for: .status(status, groupKey: "{}:{}", Self.id), at: Self.time, life: .zero)
        let time = "2027-01-15T08:00:00.000000005Z"
        #expect(entry.key.text == "{}:{}:a b/c/twilio_status/1")
        #expect(
            entry.receiverValues == [.init(key: "amserver_status", value: .text("ended \(time) \(time)"))])
        #expect(LogRecord.beat(heartbeat: "b").key.text == "heartbeat/b:heartbeat/beat/0")
        #expect(
            LogRecord.awaited(heartbeat: "b", since: Self.time).key.text == "heartbeat/b:heartbeat/start/0")
    }
}
