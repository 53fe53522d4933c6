import Glibc

/// Why there is no producer, or why a message was not delivered.
package struct KafkaFailure: Error, Sendable, Equatable {
    package enum Kind: String, CaseIterable, Sendable { case timeout, network, broker, unknown }

    package var text: String
    package var kind = Kind.unknown
}

/// librdkafka, loaded only when a Kafka output is configured, so that other users need not install it. It is
/// never unloaded.
struct KafkaLibrary {
    static let standardName = "librdkafka.so.1"

    private let handle: UnsafeMutableRawPointer

    init(named name: String = standardName) throws(KafkaFailure) {
        guard let handle = dlopen(name, RTLD_NOW | RTLD_LOCAL) else {
            throw KafkaFailure(
                text:
                    "Kafka outputs need the library librdkafka (Debian package librdkafka1), which cannot be "
                    + "loaded: " + (dlerror().map { String(cString: $0) } ?? name))
        }
        self.handle = handle
    }

    /// The function `rd_kafka_NAME`. The caller states its type.
    func function<Function>(_ name: String) throws(KafkaFailure) -> Function {
        guard let address = dlsym(handle, "rd_kafka_" + name) else {
            throw KafkaFailure(text: "librdkafka is too old: it lacks rd_kafka_\(name)")
        }
        return unsafeBitCast(address, to: Function.self)
    }
}

/// The functions that a producer needs. Source: rdkafka.h.
struct KafkaFunctions {
    typealias Handle = OpaquePointer?
    typealias Text = UnsafePointer<CChar>
    typealias ErrorText = UnsafeMutablePointer<CChar>
    typealias Context = UnsafeMutableRawPointer?
    /// Reports the outcome of one message. The second argument points to librdkafka's message struct. Only
    /// the error code is read, which is the struct's first field.
    typealias DeliveryCallback = @convention(c) (Handle, UnsafePointer<CInt>, Context) -> Void
    typealias ErrorCallback = @convention(c) (Handle, CInt, Text, Context) -> Void
    /// Gets the broker's name and id, OpenSSL's error code, and a certificate with its depth in the chain.
    typealias CertificateCallback =
        @convention(c) (
            Handle, Text, Int32, UnsafeMutablePointer<CInt>, CInt, UnsafePointer<UInt8>, Int, ErrorText, Int,
            Context
        ) -> CInt

    let confNew: @convention(c) () -> Handle
    let confDestroy: @convention(c) (Handle) -> Void
    let confSet: @convention(c) (Handle, Text, Text, ErrorText, Int) -> CInt
    let confSetContext: @convention(c) (Handle, Context) -> Void
    let confSetLog: @convention(c) (Handle, UnsafeRawPointer?) -> Void
    let confSetDelivery: @convention(c) (Handle, DeliveryCallback?) -> Void
    let confSetError: @convention(c) (Handle, ErrorCallback?) -> Void
    let confSetVerify: @convention(c) (Handle, CertificateCallback?) -> CInt
    let new: @convention(c) (CInt, Handle, ErrorText, Int) -> Handle
    let destroy: @convention(c) (Handle) -> Void
    let topicNew: @convention(c) (Handle, Text, Handle) -> Handle
    let topicDestroy: @convention(c) (Handle) -> Void
    let produce:
        @convention(c) (Handle, Int32, CInt, UnsafeRawPointer?, Int, UnsafeRawPointer?, Int, Context) -> CInt
    let poll: @convention(c) (Handle, CInt) -> CInt
    let flush: @convention(c) (Handle, CInt) -> CInt
    let fatalCode: @convention(c) (Handle, ErrorText, Int) -> CInt
    let lastError: @convention(c) () -> CInt
    let errorText: @convention(c) (CInt) -> Text

    init(_ library: KafkaLibrary) throws(KafkaFailure) {
        confNew = try library.function("conf_new")
        confDestroy = try library.function("conf_destroy")
        confSet = try library.function("conf_set")
        confSetContext = try library.function("conf_set_opaque")
        confSetLog = try library.function("conf_set_log_cb")
        confSetDelivery = try library.function("conf_set_dr_msg_cb")
        confSetError = try library.function("conf_set_error_cb")
        confSetVerify = try library.function("conf_set_ssl_cert_verify_cb")
        new = try library.function("new")
        destroy = try library.function("destroy")
        topicNew = try library.function("topic_new")
        topicDestroy = try library.function("topic_destroy")
        produce = try library.function("produce")
        poll = try library.function("poll")
        flush = try library.function("flush")
        fatalCode = try library.function("fatal_error")
        lastError = try library.function("last_error")
        errorText = try library.function("err2str")
    }

    /// Positive codes come from a broker, negative ones from the library.
    func failure(_ code: CInt) -> KafkaFailure {
        let kind: KafkaFailure.Kind =
            switch code {
            case -192, -185, -166: .timeout  // MSG_TIMED_OUT, TIMED_OUT, TIMED_OUT_QUEUE
            case -195, -193, -187, -181: .network  // TRANSPORT, RESOLVE, ALL_BROKERS_DOWN, SSL
            case 1..., -1, -188, -190: .broker  // also UNKNOWN, UNKNOWN_TOPIC, UNKNOWN_PARTITION
            default: .unknown
            }
        return KafkaFailure(text: String(cString: errorText(code)), kind: kind)
    }
}
