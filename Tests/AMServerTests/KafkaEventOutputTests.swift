import AMBytes
import AMCore
import AMMessages
import AMNotify
import AMTesting
import AMText
import AMWeb
import Synchronization
import Testing

@testable import AMConfig
@testable import AMHTTPClient
@testable import AMServer

/// The output is polled as its worker does it, but at times that the test chooses.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct KafkaEventOutputTests {
    private let log = TestLog()
    private let client = HTTPClient()
    private let schema = EventSchema(instance: "node", seed: 0)
    private let start = SteadyTime(nanoseconds: 0)
    private let report: OutputReport

    init() {
        let sink = log.sink()
        report = OutputReport(name: "kafka") { sink.write($0) }
    }

    private var lost: UInt64 { report.counts.withLock { $0.kafkaErrors.values.reduce(0, +) } }

    private func output(
        _ address: String, _ change: (inout EventRecorderSettings.KafkaOutput) -> Void = { _ in }
    )
        throws -> KafkaEventOutput
    {
        var settings = EventRecorderSettings.KafkaOutput()
        (settings.brokers, settings.topic) = ([address], "events")
        change(&settings)
        return try KafkaEventOutput(
            settings, OutputContext(schema: schema, client: client, environment: [:]), report)
    }

    /// Returns the event as the topic should get it.
    private func send(_ key: String, to output: KafkaEventOutput) throws -> [UInt8] {
        let event = try #require(schema.translate(SampleEvents.notification(key), at: .epoch))
        _ = output.send(event)
        return event.json
    }

    private func drain(_ output: KafkaEventOutput) throws {
        var now = start
        while !output.finish() {
            try Task.checkCancellation()
            _ = output.poll(at: now)
            now = now + .milliseconds(100)
        }
    }

    @Test func `a producer that may not begin is replaced, and its events arrive`() throws {
        let kafka = try MockKafka(topic: "events")
        let (clusterNotAuthorized, initProducerID): (CInt, Int16) = (31, 22)
        try kafka.rejectNextRequest(code: clusterNotAuthorized, kind: initProducerID)
        let output = try output(kafka.address) { $0.acks = "all" }
        let sent = try send("first", to: output)
        try drain(output)
        try #require(lost == 0)
        #expect(try kafka.next()?.value == sent)
        #expect(log.messages.contains { $0.contains("The Kafka producer failed; restarting it") })
    }

    @Test func `a sequence that the broker has lost costs no event`() throws {
        let kafka = try MockKafka(topic: "events")
        let output = try output(kafka.address) { $0.acks = "all" }
        var sent = [try send("before", to: output)]
        try drain(output)
        let outOfOrderSequence: CInt = 45
        try kafka.rejectNextRequest(code: outOfOrderSequence)
        for key in ["refused", "after"] {
            sent.append(try send(key, to: output))
            try drain(output)
        }
        try #require(lost == 0)
        #expect(try sent.map { _ in try kafka.next()?.value ?? [] } == sent)
        #expect(log.messages.contains { $0.contains("The Kafka producer failed; restarting it") })
    }

    /// The codes: not the leader, not enough replicas. The events need several requests.
    @Test(arguments: [6, 19] as [CInt], ["leader", "all"])
    func `a retry keeps the order`(code: CInt, acks: String) throws {
        let kafka = try MockKafka(topic: "events")
        let output = try output(kafka.address) { $0.acks = acks }
        try kafka.rejectNextRequest(code: code)
        let padding = String(repeating: "x", count: 200_000)
        let sent = try (0..<12).map { try send("\($0)" + padding, to: output) }
        try drain(output)
        try #require(lost == 0)
        #expect(
            try sent.map { _ in try kafka.next()?.value.prefix(300) ?? [] } == sent.map { $0.prefix(300) })
    }

    @Test func `the broker decides how large an event may be`() throws {
        let kafka = try MockKafka(topic: "events")
        let output = try output(kafka.address)
        let sent = try send(SampleEvents.megabyte, to: output)
        try drain(output)
        try #require(lost == 0)
        #expect(try kafka.next()?.value.count == sent.count)
    }

    @Test func `a broker that is away leaves further events to the queue, which knows the rare ones`() throws
    {
        let kafka = try MockKafka(topic: "events")
        try kafka.goDown()
        let output = try output(kafka.address)
        var count = 0
        while output.hasRoom, count < 100 {
            _ = try send(SampleEvents.megabyte, to: output)
            count += 1
        }
        _ = output.poll(at: start)
        #expect(count == 32)
        #expect(output.abandon() == count)
        withExtendedLifetime(kafka) {}
    }

    @Test func `a changed file of tls_config is read, and the producer stays while it is unusable`() throws {
        let kafka = try MockKafka(topic: "events")
        try kafka.goDown()
        let directory = TestDirectory()
        let authorities = SystemRoots(environment: [:]).certificates()
        try #require(authorities.count >= 2)
        directory.write("ca.pem", PEMCertificates.text([authorities[0]]))
        let output = try output(kafka.address) { settings in
            var tls = TLSClientSettings()
            tls.caFile = directory.path + "/ca.pem"
            settings.tls = tls
        }
        _ = try send("waiting", to: output)
        _ = output.poll(at: start)
        directory.write("ca.pem", "half written")
        _ = output.poll(at: start + KafkaEventOutput.renewalPause)
        #expect(log.messages.contains { $0.contains("Failed to restart the Kafka producer") })
        directory.write("ca.pem", PEMCertificates.text([authorities[1]]))
        _ = output.poll(at: start + KafkaEventOutput.renewalPause * 2)
        #expect(log.messages.contains { $0.contains("Reloaded the certificates of the Kafka output") })
        #expect(output.abandon() == 1)
        withExtendedLifetime(kafka) {}
    }
}
