import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMSystem
import AMTesting
import AMText
import Testing

@testable import AMServer

/// `Tests/Conformance/tracing.py` checks whole traces at real collectors.
@Suite(.exclusive) struct TracingTests {
    private static let header = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"

    @Test func `traceparent is read as the standard says`() {
        let header = Self.header
        #expect(TraceContext(traceparent: header)?.traceparent == header)
        #expect(TraceContext(traceparent: "01" + header.dropFirst(2) + "-more")?.traceparent == header)
        let invalid: [String] = [
            "", header + "-more", header.uppercased(), "ff" + header.dropFirst(2),
            header.replacing("b7ad6b7169203331", with: "0000000000000000"),
        ]
        let cut = (0..<header.count).map { String(header.prefix($0)) }
        #expect((invalid + cut).compactMap { TraceContext(traceparent: $0) } == [])
    }

    @Test(arguments: [(0, 0...0), (0.25, 200...300), (1, 1_000...1_000)])
    func `the given fraction of traces is sampled`(fraction: Double, expected: ClosedRange<Int>) {
        var random = SeededRandom(seed: 1)
        let sampled = (0..<1_000).count { _ in TraceContext(sampling: fraction, using: &random).isSampled }
        #expect(expected.contains(sampled))
    }

    @Test func `spans that a collector refuses or the queue cannot hold are logged with their number`() throws
    {
        var settings = TracingSettings()
        (settings.clientType, settings.endpoint) = ("grpc", "collector.invalid:4317")
        let rejection = IncomingResponse(
            status: 200, headers: HTTPFields([.init("grpc-status", "16"), .init("grpc-message", "no%20key")]))
        let lines = ConditionLock<[[LogField]]>([])
        let exporter = SpanExporter(
            send: { $1(.success(rejection)) }, log: { line in lines.change { $0.append(line.fields) } })
        exporter.use(try TraceCollector(settings, .system))
        let span = try #require(TraceContext(traceparent: Self.header)).begin("span")
        exporter.export(Array(repeating: span, count: SpanExporter.queueLength + 7))
        let batches = SpanExporter.queueLength / SpanExporter.batchLength
        let logged = try #require(
            lines.wait(until: SystemClock.steady() + .seconds(60)) { $0.count > batches ? $0 : nil })
        let refused = [
            LogField("spans", .int(SpanExporter.batchLength)), LogField("err", "gRPC status 16: no key"),
        ]
        #expect(
            logged.filter { $0 != refused } == [
                [LogField("spans", .int(7)), LogField("err", "the queue is full")]
            ])
    }

    /// Exports spans to a collector that always responds in one way, and stops after its first response.
    private static func export(_ count: Int, responding response: IncomingResponse) throws -> (
        requests: Int, lines: [[LogField]], lost: UInt64
    ) {
        var settings = TracingSettings()
        (settings.clientType, settings.endpoint) = ("http", "collector.invalid:4318")
        let (requests, lines) = (ConditionLock(0), ConditionLock<[[LogField]]>([]))
        let exporter = SpanExporter(
            send: { _, completion in
                requests.change { $0 += 1 }
                completion(.success(response))
            }, log: { line in lines.change { $0.append(line.fields) } })
        exporter.use(try TraceCollector(settings, .system))
        let span = try #require(TraceContext(traceparent: header)).begin("span")
        exporter.export(Array(repeating: span, count: count))
        requests.wait { $0 > 0 ? () : nil }
        exporter.stop()
        return (requests.withLock { $0 }, lines.withLock { $0 }, exporter.lostCount)
    }

    @Test func `rejected spans are logged and counted, and not sent again`() throws {
        let body = CollectorResponse.partialSuccess(rejected: 3, "too old")
        let seen = try Self.export(
            SpanExporter.batchLength, responding: CollectorResponse.http(200, body: body))
        #expect(seen.requests == 1)
        #expect(seen.lost == 3)
        #expect(
            seen.lines == [
                [LogField("spans", .int(3)), LogField("err", "the collector rejected them: too old")]
            ])
    }

    @Test func `a warning of the collector is logged once`() throws {
        let body = CollectorResponse.partialSuccess(rejected: 0, "outdated")
        let seen = try Self.export(
            SpanExporter.batchLength + 1, responding: CollectorResponse.http(200, body: body))
        #expect(seen.lost == 0)
        #expect(seen.lines == [[LogField("warning", "outdated")]])
    }

    @Test func `a pause holds for later batches and at a stop`() throws {
        let count = SpanExporter.batchLength + 1
        let seen = try Self.export(count, responding: CollectorResponse.http(429, ["Retry-After": "3600"]))
        #expect(seen.requests == 1)
        #expect(seen.lost == UInt64(count))
    }
}
