import AMBytes
import AMCore
import AMMessages
import AMNotify
import AMTesting
import AMText
import Testing

/// Responses of collectors.
enum CollectorResponse {
    static func http(_ status: Int, _ headers: KeyValuePairs<String, String> = [:], body: [UInt8] = [])
        -> IncomingResponse
    {
        IncomingResponse(
            status: status, headers: HTTPFields(headers.map { .init($0.key, $0.value) }), body: body)
    }

    static func grpc(_ message: [UInt8], isCompressed: Bool = false) -> IncomingResponse {
        let bytes = isCompressed ? Gzip.compress(message) : message
        let head: [UInt8] = [isCompressed ? 1 : 0, 0, 0, 0, UInt8(truncatingIfNeeded: bytes.count)]
        return http(200, ["grpc-status": "0"], body: head + bytes)
    }

    static func grpc(code: String, details: [UInt8]) -> IncomingResponse {
        let header = String(Base64.standard.encode(details).prefix { $0 != "=" })
        return http(200, ["grpc-status": code, "grpc-status-details-bin": header])
    }

    static func partialSuccess(rejected: Int64, _ message: String) -> [UInt8] {
        var response = ProtobufWriter()
        response.message(1) {
            $0.int(1, rejected)
            $0.text(2, message)
        }
        return response.bytes
    }

    /// A `google.rpc.Status` with a detail of another type, and one of this type with a delay.
    static func status(_ type: String = "RetryInfo", seconds: Int64, nanoseconds: Int64 = 0) -> [UInt8] {
        var status = ProtobufWriter()
        status.int(1, 8)
        status.message(3) { $0.text(1, "type.googleapis.com/google.rpc.ErrorInfo") }
        status.message(3) { detail in
            detail.text(1, "type.googleapis.com/google.rpc." + type)
            detail.message(2) { info in
                info.message(1) {
                    $0.int(1, seconds)
                    $0.int(2, nanoseconds)
                }
            }
        }
        return status.bytes
    }
}

@Suite(.exclusive) struct ExportResultTests {
    private typealias Response = CollectorResponse

    private func result(_ response: IncomingResponse, usesGRPC: Bool = true) -> ExportResult {
        ExportResult(.success(response), usesGRPC: usesGRPC, at: .epoch)
    }

    @Test func `a partial success is read over HTTP and gRPC`() {
        let message = Response.partialSuccess(rejected: 3, "too old")
        let expected = ExportResult.taken(rejected: 3, message: "too old")
        let headers: KeyValuePairs = ["Content-Type": "application/x-protobuf"]
        #expect(result(Response.http(200, headers, body: message), usesGRPC: false) == expected)
        #expect(result(Response.grpc(message)) == expected)
        #expect(result(Response.grpc(message, isCompressed: true)) == expected)
    }

    @Test(arguments: ["", "{}", "OK", "\n\u{02}\u{08}\u{01}"])
    func `a success whose body is no protobuf is a success`(body: String) {
        let response = Response.http(200, ["Content-Type": "text/plain"], body: Array(body.utf8))
        #expect(result(response, usesGRPC: false) == .taken(rejected: 0, message: ""))
    }

    @Test(
        arguments: [429, 503], [("30", 30), ("Thu, 01 Jan 1970 00:01:00 GMT", 60), ("99999", 3600), ("x", 0)])
    func `the header Retry-After is a pause`(status: Int, header: (text: String, seconds: Int)) {
        let expected = ExportResult.deferred(
            "unexpected status code \(status)", pause: .seconds(Int64(header.seconds)))
        #expect(result(Response.http(status, ["Retry-After": header.text]), usesGRPC: false) == expected)
    }

    @Test(arguments: [400, 401, 413, 500]) func `other statuses are final`(status: Int) {
        let response = Response.http(status, ["Retry-After": "1"])
        #expect(result(response, usesGRPC: false) == .refused("unexpected status code \(status)"))
    }

    @Test func `an exhausted resource is tried again only with RetryInfo`() {
        let refused = ExportResult.refused("gRPC status 8")
        #expect(result(Response.http(200, ["grpc-status": "8"])) == refused)
        #expect(
            result(Response.grpc(code: "8", details: Response.status("DebugInfo", seconds: 2))) == refused)
        let details = Response.status(seconds: 2, nanoseconds: 500_000_000)
        #expect(
            result(Response.grpc(code: "8", details: details))
                == .deferred("gRPC status 8", pause: .milliseconds(2500)))
    }

    @Test(arguments: [(Int64.min, Int64(0)), (0, 0), (7, 7), (.max, 3600)])
    func `the delay of RetryInfo is bounded`(seconds: Int64, pause: Int64) {
        let response = Response.grpc(code: "14", details: Response.status(seconds: seconds))
        #expect(result(response) == .deferred("gRPC status 14", pause: .seconds(pause)))
    }

    @Test func `a final code stays final with RetryInfo`() {
        #expect(
            result(Response.grpc(code: "3", details: Response.status(seconds: 1)))
                == .refused("gRPC status 3"))
    }

    @Test func `changed responses give results within the bounds`() {
        var random = SeededRandom(seed: 1)
        func changed(_ bytes: [UInt8]) -> [UInt8] {
            var bytes = bytes
            for _ in 0..<Int.random(in: 1...4, using: &random) where !bytes.isEmpty {
                let at = Int.random(in: bytes.indices, using: &random)
                switch Int.random(in: 0..<3, using: &random) {
                case 0: bytes[at] = UInt8.random(in: 0...255, using: &random)
                case 1: bytes.insert(contentsOf: repeatElement(0xFF, count: 8), at: at)
                default: bytes.removeLast(bytes.count - at)
                }
            }
            return bytes
        }
        let message = Response.partialSuccess(rejected: 300, String(repeating: "long ", count: 400))
        let (details, framed) = (
            Response.status(seconds: 1 << 40), Response.grpc(message, isCompressed: true)
        )
        var faults: [ExportResult] = []
        for _ in 0..<2_000 {
            var compressed = framed
            compressed.body = changed(framed.body)
            let results = [
                result(Response.http(200, body: changed(message)), usesGRPC: false), result(compressed),
                result(Response.grpc(changed(message))),
                result(Response.grpc(code: "8", details: changed(details))),
            ]
            faults += results.filter { result in
                switch result {
                case .taken(let rejected, let text):
                    rejected < 0 || text.unicodeScalars.count > ExportResult.maxMessageLength
                case .deferred(_, let pause): pause < .zero || pause > ExportResult.maxPause
                case .refused(let text): text != "gRPC status 8"
                }
            }
        }
        #expect(faults == [])
    }
}
