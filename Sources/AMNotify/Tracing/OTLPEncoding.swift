internal import AMBytes
internal import AMModel
internal import AMText

/// Writes spans as an `ExportTraceServiceRequest`.
/// Source: OpenTelemetry protocol 1.x, trace.proto and common.proto.
enum OTLPEncoding {
    private static let resource: TraceSpan.Attributes = [
        "service.name": .text("alertmanager"), "service.version": .text(ProgramVersion.compatible),
        "telemetry.sdk.name": .text("amserver"), "telemetry.sdk.language": .text("swift"),
    ]

    private static let statusError: UInt64 = 2

    static func request(_ spans: [TraceSpan]) -> [UInt8] {
        var request = ProtobufWriter()
        request.message(1) { resourceSpans in
            resourceSpans.message(1) { write(resource, field: 1, to: &$0) }
            resourceSpans.message(2) { scopeSpans in
                scopeSpans.message(1) { $0.text(1, "amserver") }
                for span in spans { scopeSpans.message(2) { write(span, to: &$0) } }
            }
        }
        return request.bytes
    }

    private static func write(_ span: TraceSpan, to message: inout ProtobufWriter) {
        message.bytes(1, span.context.traceID)
        message.bytes(2, span.context.spanID)
        message.bytes(4, span.parentID)
        message.text(5, bounded(span.name))
        message.uint(6, span.kind.rawValue)
        message.fixed64(7, nanoseconds(span.start))
        message.fixed64(8, nanoseconds(max(span.start, span.end)))
        write(span.attributes, field: 9, to: &message)
        for event in span.events {
            message.message(11) {
                $0.fixed64(1, nanoseconds(span.start))
                $0.text(2, event.name)
                write(event.attributes, field: 3, to: &$0)
            }
        }
        guard let failure = span.failure else { return }
        message.message(15) {
            $0.text(2, bounded(failure))
            $0.uint(3, statusError)
        }
    }

    private static func write(
        _ attributes: TraceSpan.Attributes, field: Int, to message: inout ProtobufWriter
    ) {
        for (key, value) in attributes.sorted(by: { $0.key < $1.key }) {
            message.message(field) { pair in
                pair.text(1, key)
                pair.message(2) { write(value, to: &$0) }
            }
        }
    }

    private static func write(_ value: TraceSpan.Value, to message: inout ProtobufWriter) {
        switch value {
        case .text(let text): message.text(1, bounded(text), .always)
        case .bool(let truth): message.bool(2, truth, .always)
        case .int(let number): message.int(3, Int64(number), .always)
        case .texts(let texts):
            message.message(5) { list in
                for text in texts { list.message(1) { write(.text(text), to: &$0) } }
            }
        }
    }

    /// Keeps the first 2 KiB of a string, because collectors reject requests of more than 4 MiB.
    private static func bounded(_ text: String) -> String {
        String(decoding: text.utf8.prefix(2048), as: UTF8.self)
    }

    private static func nanoseconds(_ time: Timestamp) -> UInt64 {
        UInt64(clamping: (time - .epoch).nanoseconds)
    }
}
