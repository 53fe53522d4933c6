internal import AMBytes
package import AMMessages
package import AMText

/// A collector's response to a batch of spans.
/// Source: OTLP specification, "Partial Success", "Failures" and "Throttling".
package enum ExportResult: Equatable, Sendable {
    /// The batch was accepted, except for `rejected` spans, which must not be sent again. `message` is the
    /// collector's reason or a warning, and may be empty.
    case taken(rejected: Int, message: String)
    /// Another attempt would not help.
    case refused(String)
    /// Another attempt may help. The collector wants no request during `pause`, which may be zero.
    case deferred(String, pause: GoDuration)

    /// The maximum size of a message from the collector, in bytes.
    package static let maxMessageLength = 500
    package static let maxPause = GoDuration.hours(1)

    private static let retryableStatuses = [429, 502, 503, 504]
    private static let retryableCodes = ["1", "4", "10", "11", "14", "15"]
    /// gRPC's RESOURCE_EXHAUSTED, which is retryable only if the collector gives a retry delay.
    private static let resourceExhausted = "8"
    /// The maximum size of a compressed response, in bytes.
    private static let maxResponseBytes = 1 << 20

    /// - Parameter now: When the response arrived.
    package init(_ outcome: Result<IncomingResponse, TransportFailure>, usesGRPC: Bool, at now: Timestamp) {
        switch outcome {
        case .failure(let failure):
            let mayPass = failure.kind == .connection || failure.kind == .timeout
            self = mayPass ? .deferred(failure.text, pause: .zero) : .refused(failure.text)
        case .success(let response) where response.status / 100 != 2:
            let text = "unexpected status code \(response.status)"
            let pause = min(DeliveryAttempt.pause(response, at: now), Self.maxPause)
            self =
                Self.retryableStatuses.contains(response.status)
                ? .deferred(text, pause: pause) : .refused(text)
        case .success(let response) where usesGRPC: self = Self.grpc(response)
        case .success(let response):
            let isProtobuf = response.headers["Content-Type"]?.lowercased().contains("protobuf") ?? true
            self = Self.success(isProtobuf ? response.body[...] : [])
        }
    }

    private static func grpc(_ response: IncomingResponse) -> ExportResult {
        guard let code = response.headers["grpc-status"] else {
            // The status is in the trailers, so it is missing if the connection broke.
            return response.bodyFailure.map { .deferred($0.text, pause: .zero) }
                ?? .refused("gRPC status missing")
        }
        if code == "0" {
            // Skip gRPC's five-byte prefix: one byte that says whether the message is compressed, and its
            // length.
            let message = response.body.dropFirst(5)
            guard response.body.first == 1 else { return success(message) }
            return success(Gzip.decompress(Array(message), limit: maxResponseBytes)?[...] ?? [])
        }
        let message = response.headers["grpc-message"].map { ": " + (URLEscape.decodePathSegment($0) ?? $0) }
        let text = "gRPC status " + bounded(Array((code + (message ?? "")).utf8)[...])
        let pause = response.headers["grpc-status-details-bin"].flatMap(retryDelay)
        let mayRetry = retryableCodes.contains(code) || (code == resourceExhausted && pause != nil)
        return mayRetry ? .deferred(text, pause: pause ?? .zero) : .refused(text)
    }

    /// Parses an `ExportTraceServiceResponse`. The status has already reported success, so the spans count as
    /// accepted even if the body cannot be parsed.
    private static func success(_ response: ArraySlice<UInt8>) -> ExportResult {
        let partial = Fields(Fields(response).bytes(1).last ?? [])
        return .taken(rejected: Int(max(0, partial.int(1))), message: bounded(partial.bytes(2).last ?? []))
    }

    /// The delay of the `RetryInfo` among the details of a `google.rpc.Status`, or nil if there is none. The
    /// header is in Base64, with or without padding.
    private static func retryDelay(_ header: String) -> GoDuration? {
        let padding = String(repeating: "=", count: (4 - header.utf8.count % 4) % 4)
        guard let status = try? Base64.standard.decode(header + padding) else { return nil }
        let name = Array("/google.rpc.RetryInfo".utf8)
        for detail in Fields(status[...]).bytes(3).map(Fields.init) {
            guard detail.bytes(1).last?.suffix(name.count).elementsEqual(name) == true else { continue }
            let delay = Fields(Fields(detail.bytes(2).last ?? []).bytes(1).last ?? [])
            let seconds = min(max(0, delay.int(1)), maxPause.nanoseconds / 1_000_000_000)
            let nanoseconds = min(max(0, delay.int(2)), 999_999_999)
            return min(GoDuration(nanoseconds: seconds * 1_000_000_000 + nanoseconds), maxPause)
        }
        return nil
    }

    private static func bounded(_ text: ArraySlice<UInt8>) -> String {
        String(decoding: text.prefix(maxMessageLength), as: UTF8.self)
    }
}

/// The fields of a protobuf message, up to the first one that is malformed.
private struct Fields {
    private var all: [ProtobufReader.Field] = []

    init(_ message: ArraySlice<UInt8>) {
        var reader = ProtobufReader(message)
        while let field = try? reader.next() { all.append(field) }
    }

    func bytes(_ number: Int) -> [ArraySlice<UInt8>] {
        all.compactMap { field in
            guard field.number == number, case .bytes(let bytes) = field.value else { return nil }
            return bytes
        }
    }

    /// Zero if it is missing.
    func int(_ number: Int) -> Int64 {
        guard case .varint(let value) = all.last(where: { $0.number == number })?.value else { return 0 }
        return Int64(bitPattern: value)
    }
}
