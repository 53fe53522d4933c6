import AMBytes
import AMConfig
import AMNet
import AMNotify
import AMSystem
import AMText
import AMWeb
import Synchronization

/// Sends events to a Kafka topic. Their key is the machine's name, so that those of a node share a partition.
final class KafkaEventOutput: EventOutput {
    let report: OutputReport
    private let producer: KafkaProducer
    private let key: [UInt8]
    private let isProtobuf: Bool

    /// Alertmanager's client holds this many events beside `buffer_size`.
    private static let clientBuffer: Int64 = 10_000

    init(_ settings: EventRecorderSettings.KafkaOutput, key: String, _ report: OutputReport)
        throws(TextFailure)
    {
        self.report = report
        self.key = Array(key.utf8)
        isProtobuf = settings.format == "protobuf"
        var tls: HTTPClientOptions.TLS?
        do throws(ConfigError) {
            if let given = settings.tls { tls = try HTTPClientOptions.TLS(given, .system) }
        } catch {
            throw TextFailure(error.text)
        }
        if let version = tls?.maxVersion, !["", "TLS13"].contains(version) {
            report.warn("tls_config.max_version has no effect", "librdkafka also offers TLS 1.3")
        }
        do throws(KafkaFailure) {
            producer = try KafkaProducer(
                topic: settings.topic, properties: Self.properties(settings), tls: tls)
        } catch {
            throw TextFailure(error.text)
        }
        report.showDrops()
    }

    deinit { report.drop(producer.pendingCount, because: "the output was closed") }

    func send(_ event: RecordedEvent, json: [UInt8]) -> Int {
        let value = isProtobuf ? event.protobuf : json
        do throws(KafkaFailure) {
            if try !producer.send(value, key: key) {
                report.drop(1, because: "the queue of the output is full")
            }
        } catch {
            count(error)
        }
        return value.count
    }

    func poll(at now: SteadyTime) -> SteadyTime? { now + (finish() ? .seconds(5) : .milliseconds(100)) }

    func finish() -> Bool {
        let (lost, connectionErrors) = producer.poll()
        for failure in lost { count(failure) }
        if let text = connectionErrors.first { report.warn("The connection to Kafka failed", text) }
        return producer.pendingCount == 0
    }

    private func count(_ failure: KafkaFailure) {
        report.counts.withLock { $0.kafkaErrors[failure.kind.rawValue, default: 0] += 1 }
        report.warn("Events were not delivered to Kafka", failure.text)
    }

    /// The settings in librdkafka's terms.
    private static func properties(_ settings: EventRecorderSettings.KafkaOutput) -> [String: String] {
        let buffer = settings.bufferSize > 0 ? min(settings.bufferSize, 1 << 30) : 1024
        var properties: [String: String] = [:]
        properties["bootstrap.servers"] = settings.brokers.joined(separator: ",")
        properties["client.id"] = settings.clientID.isEmpty ? "alertmanager" : settings.clientID
        properties["acks"] = ["none": "0", "all": "-1"][settings.acks] ?? "1"
        properties["enable.idempotence"] = String(settings.acks == "all")
        properties["compression.codec"] = settings.compression.isEmpty ? "none" : settings.compression
        properties["queue.buffering.max.messages"] = String(buffer + clientBuffer)
        properties["queue.buffering.max.kbytes"] = String(64 << 10)
        // The partition that Kafka's own clients choose for a key.
        properties["partitioner"] = "murmur2_random"
        return properties
    }
}
