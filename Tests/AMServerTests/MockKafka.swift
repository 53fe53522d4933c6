@testable import AMNet

/// librdkafka's mock cluster on the loopback interface: one broker, one topic with one partition, and a
/// reader.
final class MockKafka {
    private typealias Handle = KafkaFunctions.Handle
    private typealias Text = KafkaFunctions.Text

    let address: String
    private let library: KafkaLibrary
    private let kafka: KafkaFunctions
    private let client: Handle
    private let cluster: Handle
    private let topic: Handle
    private let stop: @convention(c) (Handle, Int32) -> CInt

    init(topic name: String) throws {
        let library = try KafkaLibrary()
        let kafka = try KafkaFunctions(library)
        let clusterOf: @convention(c) (Handle) -> Handle = try library.function("handle_mock_cluster")
        let addresses: @convention(c) (Handle) -> Text = try library.function("mock_cluster_bootstraps")
        let create: @convention(c) (Handle, Text, CInt, CInt) -> CInt = try library.function(
            "mock_topic_create")
        let start: @convention(c) (Handle, Int32, Int64) -> CInt = try library.function("consume_start")
        stop = try library.function("consume_stop")
        let configuration = kafka.confNew()
        var error = [CChar](repeating: 0, count: 512)
        _ = kafka.confSet(configuration, "test.mock.num.brokers", "1", &error, error.count)
        kafka.confSetLog(configuration, nil)
        let consumer: CInt = 1
        client = kafka.new(consumer, configuration, &error, error.count)
        cluster = clusterOf(client)
        address = String(cString: addresses(cluster))
        _ = create(cluster, name, 1, 1)
        topic = kafka.topicNew(client, name, nil)
        _ = start(topic, 0, 0)
        (self.library, self.kafka) = (library, kafka)
    }

    deinit {
        _ = stop(topic, 0)
        kafka.topicDestroy(topic)
        kafka.destroy(client)
    }

    /// - Parameter code: an error of Kafka's protocol.
    /// - Parameter kind: the key of the request; the default is Produce.
    func rejectNextRequest(code: CInt, kind: Int16 = 0) throws {
        let push: @convention(c) (Handle, Int16, Int, UnsafePointer<CInt>) -> Void = try library.function(
            "mock_push_request_errors_array")
        push(cluster, kind, 1, [code])
    }

    /// The broker keeps its port and serves no connection.
    func goDown() throws {
        let setDown: @convention(c) (Handle, Int32) -> CInt = try library.function("mock_broker_set_down")
        _ = setDown(cluster, 1)
    }

    /// Waits for the next message of the topic.
    func next() throws -> (key: [UInt8], value: [UInt8])? {
        let consume: @convention(c) (Handle, Int32, CInt) -> UnsafePointer<Int>? = try library.function(
            "consume")
        let free: @convention(c) (UnsafePointer<Int>) -> Void = try library.function("message_destroy")
        // The words of `rd_kafka_message_t`: error, topic, partition, value and its length, key and its
        // length.
        guard let words = consume(topic, 0, 60_000) else { return nil }
        defer { free(words) }
        func bytes(at index: Int) -> [UInt8] {
            Array(
                UnsafeRawBufferPointer(
                    start: UnsafeRawPointer(bitPattern: words[index]), count: words[index + 1]))
        }
        return (bytes(at: 5), bytes(at: 3))
    }
}
