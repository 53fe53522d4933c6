import AMBytes
import AMCore
import AMMessages
import AMText
import AMWeb
import Testing

private let file = """
    route: {receiver: all, group_wait: 1s, group_by: [a]}
    receivers: [{name: all, webhook_configs: [{url: 'http://localhost:1/'}]}]
    """

/// A decoded message of any type.
private struct Message {
    var fields: [ProtobufReader.Field] = []

    init(_ bytes: ArraySlice<UInt8>) throws {
        var reader = ProtobufReader(bytes)
        while let field = try reader.next() { fields.append(field) }
    }

    func messages(_ number: Int) throws -> [Message] {
        try fields.compactMap { field in
            guard field.number == number, case .bytes(let bytes) = field.value else { return nil }
            return try Message(bytes)
        }
    }

    func text(_ number: Int) throws -> String { try fields.first { $0.number == number }?.text() ?? "" }

    func uints(_ number: Int) -> [UInt64] {
        fields.compactMap { field in
            guard field.number == number, case .varint(let value) = field.value else { return nil }
            return value
        }
    }

    func sints(_ number: Int) -> [Int64] {
        uints(number).map { Int64($0 >> 1) ^ -Int64($0 & 1) }
    }

    func double(_ number: Int) -> Double? {
        for field in fields where field.number == number {
            if case .fixed64(let bits) = field.value { return Double(bitPattern: bits) }
        }
        return nil
    }
}

/// The metrics of a page in protobuf, as lines of the text format.
private struct DecodedPage {
    var lines: [String] = []
    /// The total count of all native buckets of a histogram, by name.
    var native: [String: UInt64] = [:]
    var faults: [String] = []

    init(_ bytes: [UInt8]) throws {
        var reader = ProtobufReader(bytes)
        while !reader.isAtEnd {
            let family = try Message(try reader.delimited())
            let name = try family.text(1)
            let kinds: [UInt64: String] = [0: "counter", 1: "gauge", 2: "summary", 4: "histogram"]
            lines.append("# HELP \(name) \(try family.text(2))")
            lines.append("# TYPE \(name) \(kinds[family.uints(3).first ?? 9] ?? "?")")
            for metric in try family.messages(4) { try read(metric, name) }
        }
    }

    private mutating func read(_ metric: Message, _ name: String) throws {
        let labels = try metric.messages(1).map { ($0.fields.count == 2, try $0.text(1), try $0.text(2)) }
        if labels.contains(where: { !$0.0 }) { faults.append("\(name): a label without name or value") }
        func line(_ suffix: String, _ value: Double, _ more: [(Bool, String, String)] = []) {
            let all = (labels + more).map { "\($0.1)=\"\($0.2.replacing("\"", with: "\\\""))\"" }
            let labelText = all.isEmpty ? "" : "{\(all.joined(separator: ","))}"
            lines.append("\(name)\(suffix)\(labelText) \(GoNumber.format(value))")
        }
        for gauge in try metric.messages(2) { line("", gauge.double(1) ?? .nan) }
        for counter in try metric.messages(3) {
            line("", counter.double(1) ?? .nan)
            try checkCreation(counter, 3, name)
        }
        for summary in try metric.messages(4) {
            line("_sum", summary.double(2) ?? .nan)
            line("_count", Double(summary.uints(1).first ?? 0))
            try checkCreation(summary, 4, name)
        }
        for histogram in try metric.messages(7) {
            let count = histogram.uints(1).first ?? 0
            for bucket in try histogram.messages(3) {
                let bound = GoNumber.format(bucket.double(2) ?? .nan)
                line("_bucket", Double(bucket.uints(1).first ?? 0), [(true, "le", bound)])
            }
            line("_bucket", Double(count), [(true, "le", "+Inf")])
            line("_sum", histogram.double(2) ?? .nan)
            line("_count", Double(count))
            try checkCreation(histogram, 15, name)
            try readNative(histogram, name, count)
        }
    }

    private mutating func readNative(_ histogram: Message, _ name: String, _ count: UInt64) throws {
        guard let schema = histogram.sints(5).first else { return }
        var running: Int64 = 0
        var total = histogram.uints(7).first ?? 0
        for delta in histogram.sints(13) {
            running += delta
            total += UInt64(running)
        }
        let lengths = try histogram.messages(12).reduce(0) { $0 + ($1.uints(2).first ?? 0) }
        if schema != 3 || histogram.double(6) != 0x1p-128 || total != count
            || lengths != histogram.sints(13).count
        {
            faults.append("\(name): schema \(schema), \(total) of \(count), \(lengths) buckets")
        }
        native[name, default: 0] += total
    }

    private mutating func checkCreation(_ message: Message, _ field: Int, _ name: String) throws {
        let times = try message.messages(field).map { $0.uints(1) + $0.uints(2) }
        if times != [[1_795_248_000, 500_123_456]] { faults.append("\(name): created \(times)") }
    }
}

@Suite struct ProtobufMetricsTests {
    private static let accept =
        "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited;q=0.6,"
        + "text/plain;version=0.0.4;q=0.2"

    @Test func `the page in protobuf equals the page in text, and has native histograms`() throws {
        var server = try TestServer(file: file)
        for path in ["/nope", "/api/v2/alerts", "/-/healthy", "/api/v2/alerts"] {
            _ = server.respond(HTTPRequest("GET", path))
        }
        // Both scrapes see the same numbers: a scrape is counted after its response.
        var other = server
        let packed = server.respond(HTTPRequest("GET", "/metrics", [("Accept", Self.accept)]))
        let plain = other.respond(HTTPRequest("GET", "/metrics"))
        let page = try DecodedPage(bytes(packed))
        let wanted = text(plain).split(separator: "\n").map(String.init)
        #expect(page.lines == wanted && page.faults.isEmpty, "\(page.faults)")
        #expect(
            packed.headers["Content-Type"] == "application/vnd.google.protobuf; "
                + "proto=io.prometheus.client.MetricFamily; encoding=delimited; escaping=underscores")
        // These are native in Alertmanager too.
        #expect(
            page.native.keys.sorted() == [
                "alertmanager_http_request_duration_seconds", "alertmanager_nflog_query_duration_seconds",
                "alertmanager_notification_latency_seconds", "alertmanager_silences_query_duration_seconds",
            ])
        #expect(page.native["alertmanager_http_request_duration_seconds"] == 3)
    }

    @Test func `the best format that both sides support is chosen`() throws {
        let message = "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily"
        let text = "text/plain; version=0.0.4; charset=utf-8; escaping="
        let cases: [(String, String)] = [
            ("", text + "underscores"), ("*/*", text + "underscores"), ("text/html", text + "underscores"),
            ("application/openmetrics-text;version=1.0.0", text + "underscores"),
            ("text/plain;version=0.0.4;escaping=allow-utf-8", text + "allow-utf-8"),
            ("text/plain;escaping=unheard-of", text + "underscores"),
            (message + ";encoding=delimited", "protobuf"),
            (message + ";encoding=delimited;q=0.1,text/plain;q=0.5", text + "underscores"),
            ("text/plain;q=0.5 , " + message + "; encoding=delimited ; q=0.6", "protobuf"),
            (message + ";encoding=delimited,text/plain", "protobuf"),
            ("text/plain," + message + ";encoding=delimited", text + "underscores"),
            (message + ";encoding=delimited;q=0,text/plain;q=0.1", text + "underscores"),
            (message + ";encoding=delimited;q=0", "protobuf"),
            ("text/plain;version=1.0.0;escaping=allow-utf-8;q=0.4,*/*;q=0.2", text + "allow-utf-8"),
            (message + ";encoding=text", text + "underscores"),
            ("application/vnd.google.protobuf;encoding=delimited", text + "underscores"),
            (message + ";encoding=delimited;escaping=dots", "escaping=dots"),
        ]
        var server = try TestServer(file: file)
        var wrong: [String] = []
        for (accept, wanted) in cases {
            let response = server.respond(HTTPRequest("GET", "/metrics", [("Accept", accept)]))
            let type = response.headers["Content-Type"] ?? ""
            if !(wanted.hasPrefix("text") ? type == wanted : type.contains(wanted)) {
                wrong.append("\(accept): \(type)")
            }
        }
        #expect(wrong.isEmpty, "\(wrong)")
    }

    @Test func `a scraper that accepts gzip gets compressed protobuf`() throws {
        var server = try TestServer(file: file)
        let headers = [("Accept", Self.accept), ("Accept-Encoding", "gzip")]
        let response = server.respond(HTTPRequest("GET", "/metrics", headers))
        let page = try DecodedPage(try #require(Gzip.decompress(bytes(response), limit: 1 << 24)))
        #expect(response.headers["Content-Encoding"] == "gzip" && page.lines.count > 300)
    }
}
