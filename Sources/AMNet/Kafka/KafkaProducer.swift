package import AMBytes

/// Sends messages to one topic. librdkafka connects, batches and retries on threads of its own, so no call
/// waits for a broker. It is used by one thread.
package final class KafkaProducer {
    private final class CallbackState {
        /// The threads of librdkafka read it.
        let tls: KafkaTLS?
        /// What the callbacks collect during `poll`.
        var codes: [CInt] = []
        var connectionErrors: [String] = []

        init(tls: KafkaTLS?) { self.tls = tls }

        static func of(_ context: KafkaFunctions.Context) -> CallbackState? {
            context.map { Unmanaged<CallbackState>.fromOpaque($0).takeUnretainedValue() }
        }
    }

    private let kafka: KafkaFunctions
    private let callbacks: CallbackState
    private var client: OpaquePointer?
    private var topic: OpaquePointer?
    /// The messages that are neither delivered nor given up.
    package private(set) var pendingCount = 0

    private static let producerType: CInt = 0
    private static let partitionByKey: Int32 = -1
    private static let copyPayload: CInt = 2
    private static let queueFull: CInt = -184

    /// - Parameter properties: settings of librdkafka, by name.
    package init(topic name: String, properties: [String: String], tls: HTTPClientOptions.TLS?)
        throws(KafkaFailure)
    {
        callbacks = CallbackState(tls: tls.map(KafkaTLS.init))
        let properties = properties.merging(callbacks.tls?.properties ?? [:]) { $1 }
        kafka = try KafkaFunctions(try KafkaLibrary())
        let configuration = kafka.confNew()
        kafka.confSetContext(configuration, Unmanaged.passUnretained(callbacks).toOpaque())
        kafka.confSetLog(configuration, nil)
        kafka.confSetDelivery(configuration) { _, code, context in
            CallbackState.of(context)?.codes.append(code.pointee)
        }
        kafka.confSetError(configuration) { _, _, text, context in
            CallbackState.of(context)?.connectionErrors.append(String(cString: text))
        }
        if callbacks.tls?.serverName != nil {
            // This fails only in a library without TLS, which refuses the properties too.
            _ = kafka.confSetVerify(configuration) { _, _, _, code, depth, bytes, count, text, _, context in
                let certificate = Array(UnsafeBufferPointer(start: bytes, count: count))
                if depth == 0, CallbackState.of(context)?.tls?.isNamed(in: certificate) != true {
                    code.pointee = 62  // X509_V_ERR_HOSTNAME_MISMATCH
                }
                text.pointee = 0
                return code.pointee == 0 ? 1 : 0
            }
        }
        var error = [CChar](repeating: 0, count: 512)
        let isAccepted = properties.sorted { $0.key < $1.key }.allSatisfy {
            kafka.confSet(configuration, $0.key, $0.value, &error, error.count) == 0
        }
        // The client takes the configuration over.
        if isAccepted { client = kafka.new(Self.producerType, configuration, &error, error.count) }
        guard client != nil else {
            kafka.confDestroy(configuration)
            throw KafkaFailure(
                text: String(
                    decoding: error.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self))
        }
        topic = kafka.topicNew(client, name, nil)
        if topic == nil { throw KafkaFailure(text: "topic: " + kafka.failure(kafka.lastError()).text) }
    }

    deinit {
        if let topic { kafka.topicDestroy(topic) }
        if let client { kafka.destroy(client) }
    }

    /// Queues a message. Returns: false if the queue is full.
    package func send(_ value: [UInt8], key: [UInt8]) throws(KafkaFailure) -> Bool {
        if kafka.produce(
            topic, Self.partitionByKey, Self.copyPayload, value, value.count, key, key.count, nil) == 0
        {
            pendingCount += 1
            return true
        }
        let code = kafka.lastError()
        guard code == Self.queueFull else { throw kafka.failure(code) }
        return false
    }

    /// What went wrong since the last call: one failure for each lost message, and the errors of connections.
    package func poll() -> (lost: [KafkaFailure], connectionErrors: [String]) {
        _ = kafka.poll(client, 0)
        pendingCount -= callbacks.codes.count
        defer { (callbacks.codes, callbacks.connectionErrors) = ([], []) }
        return (callbacks.codes.filter { $0 != 0 }.map(kafka.failure), callbacks.connectionErrors)
    }
}
