package import AMMessages

/// Sends messages to one topic. librdkafka connects and retries on its own threads. Use an instance from one
/// thread only.
package final class KafkaProducer {
    /// What went wrong between two calls of `poll`.
    package struct News {
        /// One failure for each message that could not be delivered.
        package var lost: [KafkaFailure]
        package var connectionErrors: [String]
        /// Why this producer will never send anything again.
        package var fatal: KafkaFailure?
    }

    private final class CallbackState {
        /// Read by the certificate callback, on librdkafka's threads.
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
    /// The number of messages that are neither delivered nor failed.
    package private(set) var pendingCount = 0

    private static let producerType: CInt = 0
    private static let partitionByKey: Int32 = -1
    private static let copyPayload: CInt = 2

    /// Creates a producer.
    /// - Parameter properties: Settings of librdkafka, by name.
    /// - Parameter environment: The environment variables. SSL_CERT_FILE and SSL_CERT_DIR name the CAs to
    ///   trust if `tls` names none.
    package init(
        topic name: String, properties: [String: String], tls: HTTPClientOptions.TLS?,
        environment: [String: String] = [:]
    ) throws(KafkaFailure) {
        var security: KafkaTLS?
        if let tls { security = try KafkaTLS(tls, environment: environment) }
        callbacks = CallbackState(tls: security)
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
            // The result can be ignored. The call fails only if librdkafka was built without TLS, and then
            // setting the TLS properties below fails too.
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
        // On success, the client takes ownership of the configuration.
        if isAccepted { client = kafka.new(Self.producerType, configuration, &error, error.count) }
        guard client != nil else {
            kafka.confDestroy(configuration)
            throw KafkaFailure(text: Self.text(error))
        }
        topic = kafka.topicNew(client, name, nil)
        if topic == nil { throw KafkaFailure(text: "topic: " + kafka.failure(kafka.lastError()).text) }
    }

    deinit {
        if let topic { kafka.topicDestroy(topic) }
        if let client { kafka.destroy(client) }
    }

    /// Whether a certificate or key file has changed since the producer was created. Only a new producer
    /// reads the new content.
    package var hasOldCertificates: Bool { callbacks.tls?.haveFilesChanged ?? false }

    /// The error after which the producer can no longer send, or nil if there is none. One cause is a broker
    /// that has lost track of the producer's sequence numbers.
    package var fatalFailure: KafkaFailure? {
        var details = [CChar](repeating: 0, count: 512)
        let code = kafka.fatalCode(client, &details, details.count)
        guard code != 0 else { return nil }
        var failure = kafka.failure(code)
        failure.text += ": " + Self.text(details)
        return failure
    }

    /// Queues a message.
    package func send(_ value: [UInt8], key: [UInt8]) throws(KafkaFailure) {
        let result = kafka.produce(
            topic, Self.partitionByKey, Self.copyPayload, value, value.count, key, key.count, nil)
        guard result == 0 else { throw kafka.failure(kafka.lastError()) }
        pendingCount += 1
    }

    /// Sends the queued messages without the delay of `linger.ms`, and waits at most this long for them.
    package func poll(waitingMilliseconds: Int32 = 0) -> News {
        // Ignore the result: after a timeout, the unsent messages simply remain in `pendingCount`.
        _ = kafka.flush(client, waitingMilliseconds)
        _ = kafka.poll(client, 0)
        pendingCount -= callbacks.codes.count
        defer { (callbacks.codes, callbacks.connectionErrors) = ([], []) }
        return News(
            lost: callbacks.codes.filter { $0 != 0 }.map(kafka.failure),
            connectionErrors: callbacks.connectionErrors, fatal: fatalFailure)
    }

    private static func text(_ buffer: [CChar]) -> String {
        String(decoding: buffer.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
    }
}
