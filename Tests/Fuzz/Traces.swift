import AMBytes
import AMCore
import AMMessages
import AMNotify
import AMText

/// The header `traceparent`, and the responses of collectors.
enum Traces {
    static func parent(_ input: [UInt8]) {
        guard let context = TraceContext(traceparent: String(decoding: input, as: UTF8.self)) else { return }
        must(TraceContext(traceparent: context.traceparent) == context, "a written header is read back")
    }

    /// The input takes the place of each part of a response that is decoded.
    static func collector(_ input: [UInt8]) {
        let text = String(decoding: input, as: UTF8.self)
        check(200, [:], input, usesGRPC: false)
        check(429, ["Retry-After": text], [], usesGRPC: false)
        check(200, ["grpc-status": "0"], input, usesGRPC: true)
        check(200, ["grpc-status": text, "grpc-message": text], [], usesGRPC: true)
        for details in [text, Base64.standard.encode(input)] {
            check(200, ["grpc-status": "8", "grpc-status-details-bin": details], [], usesGRPC: true)
        }
    }

    private static func check(
        _ status: Int, _ headers: KeyValuePairs<String, String>, _ body: [UInt8], usesGRPC: Bool
    ) {
        let fields = HTTPFields(headers.map { HTTPFields.Field($0.key, $0.value) })
        let response = IncomingResponse(status: status, headers: fields, body: body)
        switch ExportResult(.success(response), usesGRPC: usesGRPC, at: .epoch) {
        case .taken(let rejected, let message):
            must(status == 200 && rejected >= 0, "only a success takes spans")
            must(message.unicodeScalars.count <= ExportResult.maxMessageLength, "a message is bounded")
        case .deferred(_, let pause):
            must(pause >= .zero && pause <= ExportResult.maxPause, "a pause is bounded")
        case .refused(let reason):
            must(usesGRPC && !reason.isEmpty, "a refusal has a status of gRPC and a reason")
        }
    }
}
