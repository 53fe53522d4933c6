import AMConfig
import AMMessages
import AMNet
import AMNotify
import AMSystem
import AMText
import AMWeb
import Synchronization

/// Sends events to a Kafka topic. The key is the host name, so that a node's events share a partition.
///
/// librdkafka gets one batch at a time, and a batch fits in one request. This keeps the events in order:
/// librdkafka would send a second batch before it retries a failed first one, even with `max.in.flight` set
/// to 1. The batch is kept until it is delivered or lost, so that a new producer can resend it.
final class KafkaEventOutput: EventOutput {
    /// Alertmanager's client buffers this many events in addition to `buffer_size`.
    private static let clientBuffer = 10_000
    /// The maximum size of the events that wait, in bytes.
    private static let maxWaiting = 32 << 20
    /// The maximum size of a batch with more than one event. Brokers accept 1 MiB by default.
    private static let maxBatch = (events: 4096, bytes: 512 << 10)
    /// The maximum size of one event, in bytes. The broker's own limit also applies.
    private static let maxEventBytes = 64 << 20
    private static let deliveryTime = GoDuration.minutes(5)
    /// The interval for checking the files of `tls_config`, and for replacing a producer that keeps failing.
    static let renewalPause = GoDuration.seconds(5)

    private let report: OutputReport
    private let settings: EventRecorderSettings.KafkaOutput
    private let tls: HTTPClientOptions.TLS?
    private let environment: [String: String]
    private let key: [UInt8]
    /// Nil after a fatal error, until a new producer is created.
    private var producer: KafkaProducer?
    private var renewalDueAt: SteadyTime?
    private var waiting = FIFOQueue<[UInt8]>()
    private var waitingBytes = 0
    private var batch: [[UInt8]] = []
    private var batchBegin: SteadyTime?
    /// Whether `batch` has been handed to the current producer.
    private var isBatchSent = false

    init(_ settings: EventRecorderSettings.KafkaOutput, _ context: OutputContext, _ report: OutputReport)
        throws(TextFailure)
    {
        self.report = report
        self.settings = settings
        environment = context.environment
        key = Array(context.schema.instance.utf8)
        var tls: HTTPClientOptions.TLS?
        do throws(ConfigError) {
            if let given = settings.tls { tls = try HTTPClientOptions.TLS(given, .system) }
        } catch {
            throw TextFailure(error.text)
        }
        self.tls = tls
        if let version = tls?.maxVersion, !["", "TLS13"].contains(version) {
            report.warn("tls_config.max_version has no effect", "librdkafka also offers TLS 1.3")
        }
        do throws(KafkaFailure) {
            producer = try makeProducer()
        } catch {
            throw TextFailure(error.text)
        }
        report.counts.withLock { counts in
            for kind in KafkaFailure.Kind.allCases { counts.kafkaErrors[kind.rawValue, default: 0] += 0 }
        }
    }

    var hasRoom: Bool {
        let buffer = settings.bufferSize > 0 ? Int(settings.bufferSize) : 1024
        return waiting.count - Self.clientBuffer < buffer && waitingBytes < Self.maxWaiting
    }

    func send(_ event: RecordedEvent) -> Int {
        let value = settings.format == "protobuf" ? event.protobuf : event.json
        waiting.append(value)
        waitingBytes += value.count
        return value.count
    }

    func poll(at now: SteadyTime) -> SteadyTime? {
        if batch.isEmpty { beginBatch(at: now) }
        renewProducer(at: now)
        guard let producer else { return renewalDueAt }
        if !isBatchSent { sendBatch(with: producer) }
        let news = producer.poll(waitingMilliseconds: 100)
        if let failure = news.fatal {
            report.warn("The Kafka producer failed; restarting it", failure.text)
            (self.producer, isBatchSent) = (nil, false)
            giveUpBatch(ifOverdueAt: now, failure)
            return now
        }
        count(news.lost)
        if let text = news.connectionErrors.first { report.warn("The connection to Kafka failed", text) }
        if producer.pendingCount == 0 { endBatch() }
        return finish() ? now + Self.renewalPause : now
    }

    func finish() -> Bool { batch.isEmpty && waiting.isEmpty }

    func abandon() -> Int { batch.count + waiting.count }

    private func beginBatch(at now: SteadyTime) {
        var bytes = 0
        while let value = waiting.first, batch.count < Self.maxBatch.events,
            batch.isEmpty || bytes + value.count <= Self.maxBatch.bytes
        {
            _ = waiting.popFirst()
            batch.append(value)
            bytes += value.count
        }
        waitingBytes -= bytes
        batchBegin = batch.isEmpty ? nil : now
    }

    private func sendBatch(with producer: KafkaProducer) {
        isBatchSent = true
        batch.removeAll { value in
            do throws(KafkaFailure) {
                try producer.send(value, key: key)
                return false
            } catch {
                // If the producer has failed, keep the event for its replacement.
                guard producer.fatalFailure == nil else { return false }
                count([error])
                return true
            }
        }
    }

    private func endBatch() { (batch, batchBegin, isBatchSent) = ([], nil, false) }

    private func giveUpBatch(ifOverdueAt now: SteadyTime, _ failure: KafkaFailure) {
        guard let batchBegin, batchBegin + Self.deliveryTime <= now else { return }
        count(batch.map { _ in failure })
        endBatch()
    }

    /// Replaces a producer that has failed, or whose certificates have changed. If that fails, for example
    /// because the certificate is written but its key is not yet, the old producer stays.
    private func renewProducer(at now: SteadyTime) {
        if let renewalDueAt, now < renewalDueAt { return }
        guard producer == nil || tls != nil else { return }
        // Keep the producer while a recent batch is in flight, because a new one would send that batch again.
        if isBatchSent, let batchBegin, now < batchBegin + Self.renewalPause { return }
        renewalDueAt = now + Self.renewalPause
        guard producer?.hasOldCertificates ?? true else { return }
        do throws(KafkaFailure) {
            let new = try makeProducer()
            if producer != nil { report.inform("Reloaded the certificates of the Kafka output") }
            (producer, isBatchSent) = (new, false)
        } catch {
            report.warn("Failed to restart the Kafka producer", error.text)
            if producer == nil { giveUpBatch(ifOverdueAt: now, error) }
        }
    }

    private func count(_ lost: [KafkaFailure]) {
        guard let first = lost.first else { return }
        report.counts.withLock { counts in
            for failure in lost { counts.kafkaErrors[failure.kind.rawValue, default: 0] += 1 }
        }
        report.warn("Events were not delivered to Kafka", first.text, losing: lost.count)
    }

    private func makeProducer() throws(KafkaFailure) -> KafkaProducer {
        var properties: [String: String] = [:]
        properties["bootstrap.servers"] = settings.brokers.joined(separator: ",")
        properties["client.id"] = settings.clientID.isEmpty ? "alertmanager" : settings.clientID
        properties["acks"] = ["none": "0", "all": "-1"][settings.acks] ?? "1"
        properties["enable.idempotence"] = String(settings.acks == "all")
        properties["compression.codec"] = settings.compression.isEmpty ? "none" : settings.compression
        properties["allow.auto.create.topics"] = "false"
        properties["message.timeout.ms"] = String(Self.deliveryTime.nanoseconds / 1_000_000)
        properties["message.max.bytes"] = String(Self.maxEventBytes)
        properties["batch.size"] = String(Self.maxEventBytes)
        // Wait long enough that librdkafka sends nothing by itself. `KafkaProducer.poll` sends the whole
        // batch.
        properties["linger.ms"] = "1000"
        properties["max.in.flight"] = "1"
        // The partition that Kafka's own clients choose for a key.
        properties["partitioner"] = "murmur2_random"
        return try KafkaProducer(
            topic: settings.topic, properties: properties, tls: tls, environment: environment)
    }
}
