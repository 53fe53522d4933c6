import AMCore

/// The header `traceparent`.
enum Traces {
    static func parent(_ input: [UInt8]) {
        guard let context = TraceContext(traceparent: String(decoding: input, as: UTF8.self)) else { return }
        must(TraceContext(traceparent: context.traceparent) == context, "a written header is read back")
    }
}
