internal import AMBytes
package import AMConfig
package import AMMessages
package import AMModel
package import AMText

/// The OpenTelemetry collector to which spans are sent. Builds the OTLP requests, over gRPC or HTTP, and
/// reads their responses.
package struct TraceCollector: Sendable {
    package let samplingFraction: Double
    private let usesGRPC: Bool
    private let compresses: Bool
    /// The request without its body.
    private var template: OutgoingRequest

    private static let grpcPath = "/opentelemetry.proto.collector.trace.v1.TraceService/Export"

    /// - Throws: An error if a file in `tls_config` cannot be used.
    package init(_ settings: TracingSettings, _ files: FileAccess) throws(ConfigError) {
        samplingFraction = settings.samplingFraction
        usesGRPC = settings.clientType == "grpc"
        compresses = settings.compression == "gzip"
        var client = HTTPClientSettings.standard
        if let tls = settings.tls, !settings.insecure { client.tls = tls }
        client.headers = settings.headers
        client.followRedirects = false
        var options = try HTTPClientOptions(client, files)
        options.requiresHTTP2 = usesGRPC
        // Extract the host and port: gRPC allows a resolver scheme before them, and users also write URLs.
        var address = settings.endpoint.split(separator: "/").first { !$0.hasSuffix(":") } ?? ""
        if usesGRPC, let scheme = ["unix://", "unix:"].first(where: { settings.endpoint.hasPrefix($0) }) {
            options.unixSocket = String(settings.endpoint.dropFirst(scheme.count))
            address = "localhost"
        } else if !(usesGRPC && settings.insecure) {
            // Use the environment's proxy, except for gRPC without TLS, which cannot pass through a proxy.
            options.proxy = .environment
        }
        let timeout = settings.timeout > .zero ? settings.timeout : .seconds(10)
        template = OutgoingRequest(
            method: "POST",
            url: (settings.insecure ? "http://" : "https://") + address
                + (usesGRPC ? Self.grpcPath : "/v1/traces"),
            options: options, timeoutMilliseconds: max(1, Int(timeout.nanoseconds / 1_000_000)))
        template.headers.add("User-Agent", "Alertmanager/\(ProgramVersion.compatible)")
        template.headers.add("Content-Type", usesGRPC ? "application/grpc" : "application/x-protobuf")
        if usesGRPC { template.headers.add("TE", "trailers") }
        if compresses { template.headers.add(usesGRPC ? "Grpc-Encoding" : "Content-Encoding", "gzip") }
    }

    package func request(_ spans: [TraceSpan]) -> OutgoingRequest {
        let message = OTLPEncoding.request(spans)
        var request = template
        request.body = compresses ? Gzip.compress(message) : message
        if usesGRPC {
            let length = withUnsafeBytes(of: UInt32(request.body.count).bigEndian) { Array($0) }
            request.body.insert(contentsOf: [compresses ? 1 : 0] + length, at: 0)
        }
        return request
    }

    package func result(of outcome: Result<IncomingResponse, TransportFailure>, at now: Timestamp)
        -> ExportResult
    {
        ExportResult(outcome, usesGRPC: usesGRPC, at: now)
    }
}
