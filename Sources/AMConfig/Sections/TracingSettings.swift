package import AMText

/// `tracing`.
package struct TracingSettings: Sendable {
    package var clientType = ""
    package var endpoint = ""
    package var samplingFraction = 0.0
    package var insecure = false
    package var tls: TLSClientSettings?
    package var headers: [String: HeaderSettings]?
    package var compression = ""
    package var timeout = GoDuration.zero

    package init() {}

    private static var standard: TracingSettings {
        var settings = TracingSettings()
        settings.clientType = "grpc"
        return settings
    }

    /// The section `tracing`.
    /// Source: tracing/config.go.
    static let section = Section(
        "tracing.plain", zero: TracingSettings(), defaults: .standard,
        fields: [
            Field("client_type", \.clientType, clientTypes),
            Field("endpoint", \.endpoint, .string),
            Field("sampling_fraction", \.samplingFraction, .float64),
            Field("insecure", \.insecure, .bool),
            Field("tls_config", \.tls, .optional(TLSClientSettings.section.type)),
            Field("headers", \.headers, .optional(HeaderSettings.table)),
            Field("compression", \.compression, .string),
            Field("timeout", \.timeout, .duration),
        ]
    ) { (settings, _) throws(ConfigError) in
        if settings.endpoint.isEmpty { throw ConfigError("tracing endpoint must be set") }
        if !["", "gzip"].contains(settings.compression) {
            throw ConfigError(
                "invalid compression type \(settings.compression) provided, valid options: gzip")
        }
    }

    private static let clientTypes = FieldType<String>.checked(.string(named: "tracing.plain")) {
        (type, _) throws(ConfigError) in
        guard type == "grpc" || type == "http" else {
            throw ConfigError("expected tracing client type to be to be http or grpc, but got \(type)")
        }
    }
}
