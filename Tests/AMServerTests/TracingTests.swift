import AMBytes
import AMConfig
import AMCore
import AMNotify
import AMSystem
import AMText
import Testing

@testable import AMServer

/// `Tests/Conformance/tracing.py` checks whole traces at real collectors.
@Suite struct TracingTests {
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
        let refusal = IncomingResponse(
            status: 200, headers: HTTPFields([.init("grpc-status", "16"), .init("grpc-message", "no%20key")]))
        let lines = ConditionLock<[[LogField]]>([])
        let exporter = SpanExporter(
            send: { $1(.success(refusal)) }, log: { line in lines.change { $0.append(line.fields) } })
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
}
