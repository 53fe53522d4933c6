package import AMText

/// `event_recorder`: where events are written. An output that has a `name` writes them in Alertmanager's
/// newer format, `events/v2`.
package struct EventRecorderSettings: Sendable, Equatable {
    /// A file of JSON lines.
    package struct FileOutput: Sendable, Equatable {
        package var name = ""
        package var path = ""
    }

    /// A web server that receives events.
    package struct WebhookOutput: Sendable, Equatable {
        package var name = ""
        package var url: WebURL?
        package var http: HTTPClientSettings?
        package var timeout = GoDuration.zero
        package var workers: Int64 = 0
        package var maxRetries: Int64 = 0
        package var retryBackoff = GoDuration.zero
        package var batch = false
        package var batchMaxEvents: Int64 = 0
        package var batchMaxBytes: Int64 = 0
        package var batchFlushInterval = GoDuration.zero
    }

    /// A Kafka topic.
    package struct KafkaOutput: Sendable, Equatable {
        package var name = ""
        package var brokers: [String] = []
        package var topic = ""
        package var clientID = ""
        package var format = ""
        package var acks = ""
        package var compression = ""
        package var bufferSize: Int64 = 0
        package var tls: TLSClientSettings?
    }

    /// The standard output.
    package struct StandardOutput: Sendable, Equatable {
        package var name = ""
    }

    package var files: [FileOutput] = []
    package var webhooks: [WebhookOutput] = []
    package var kafkas: [KafkaOutput] = []
    package var standardOutputs: [StandardOutput] = []

    /// The section `event_recorder`.
    /// Source: eventrecorder/config.go.
    static let section: Section<EventRecorderSettings> = {
        let fields = [
            Field(
                "file_outputs", \EventRecorderSettings.files,
                .deferred(.list(FileOutput.section.type, named: "[]eventrecorder.FileOutputConfig"))
            )
            .partlyOwn(),
            Field(
                "webhook_outputs", \.webhooks,
                .deferred(.list(WebhookOutput.section.type, named: "[]eventrecorder.WebhookOutputConfig"))
            )
            .partlyOwn(),
            Field(
                "kafka_outputs", \.kafkas,
                .deferred(.list(KafkaOutput.section.type, named: "[]eventrecorder.KafkaOutputConfig"))
            )
            .partlyOwn(),
            Field(
                "stdout_outputs", \.standardOutputs,
                .deferred(.list(StandardOutput.section.type, named: "[]eventrecorder.StdoutOutputConfig"))
            )
            .partlyOwn(),
        ]
        return Section("eventrecorder.Config", zero: EventRecorderSettings(), fields: fields) {
            (section, decoding) throws(ConfigError) in
            try checkNames(section.files.map(\.name), of: "file", decoding)
            try checkNames(section.webhooks.map(\.name), of: "webhook", decoding)
            try checkNames(section.kafkas.map(\.name), of: "kafka", decoding)
            try checkNames(section.standardOutputs.map(\.name), of: "stdout", decoding)
        }
    }()

    /// The maximum length of an output's name, in bytes.
    private static let maxNameLength = 128

    private static func checkNames(_ names: [String], of kind: String, _ decoding: Decoding)
        throws(ConfigError)
    {
        let output = "event_recorder \(kind) output"
        decoding.recordCompatibility(
            kind + "_outputs", rejection: names.contains("") ? "\(output) requires a name" : nil)
        var seen: Set<String> = []
        for name in names where !name.isEmpty {
            if name.utf8.count > maxNameLength {
                throw ConfigError("\(output) name must not exceed \(maxNameLength) characters")
            }
            guard name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0)) }) else {
                throw ConfigError(
                    "\(output) name must contain only letters, digits, hyphens, underscores, and periods")
            }
            guard seen.insert(name).inserted else {
                throw ConfigError(
                    "event_recorder output name \(Quote.quote(name)) is duplicated for type \(kind)")
            }
        }
    }

    /// Resolves relative paths against the directory of the configuration file.
    mutating func resolvePaths(in directory: String) {
        for index in files.indices { files[index].path = FilePath.join(directory, files[index].path) }
        for index in webhooks.indices { webhooks[index].http?.resolvePaths(in: directory) }
        for index in kafkas.indices { kafkas[index].tls?.resolvePaths(in: directory) }
    }
}

extension EventRecorderSettings.FileOutput {
    fileprivate static let section = Section(
        "eventrecorder.plain", zero: Self(),
        fields: [Field("name", \.name, .string), Field("path", \.path, .string, print: .always)]
    ) { (output, _) throws(ConfigError) in
        if output.path.isEmpty { throw ConfigError("event_recorder file output requires a path") }
    }
}

extension EventRecorderSettings.WebhookOutput {
    /// Identifies an output that has no name: the scheme and host of its URL, whose path is often a secret.
    package var destination: String { url.map { "\($0.url.scheme)://\($0.url.host)" } ?? "" }

    /// The output with defaults for its unset values. They are not filled in during decoding, because the
    /// printed configuration must not show them.
    package var withDefaults: Self {
        var output = self
        if timeout <= .zero { output.timeout = .seconds(10) }
        if workers <= 0 { output.workers = 4 }
        if maxRetries <= 0 { output.maxRetries = 3 }
        if retryBackoff <= .zero { output.retryBackoff = .milliseconds(500) }
        if batchMaxEvents == 0 { output.batchMaxEvents = 100 }
        if batchMaxBytes == 0 { output.batchMaxBytes = 1 << 20 }
        if batchFlushInterval == .zero { output.batchFlushInterval = .milliseconds(100) }
        return output
    }

    fileprivate static let section = Section(
        "eventrecorder.plain", zero: Self(),
        fields: [
            Field("name", \.name, .string),
            Field("url", \.url, .secretURL, print: .always),
            Field("http_config", \.http, .optional(HTTPClientSettings.section.type)),
            Field("timeout", \.timeout, .duration),
            Field("workers", \.workers, .int),
            Field("max_retries", \.maxRetries, .int),
            Field("retry_backoff", \.retryBackoff, .duration),
            Field("batch", \.batch, .bool),
            Field("batch_max_events", \.batchMaxEvents, .int),
            Field("batch_max_bytes", \.batchMaxBytes, .int),
            Field("batch_flush_interval", \.batchFlushInterval, .duration),
        ]
    ) { (output, _) throws(ConfigError) in
        try output.check()
    }

    private func check() throws(ConfigError) {
        guard let url else { throw ConfigError("event_recorder webhook output requires a url") }
        if url.text.isEmpty {
            throw ConfigError("event_recorder webhook output requires an absolute http(s) url")
        }
        if batchMaxEvents < 0 || batchMaxBytes < 0 || batchFlushInterval < .zero {
            throw ConfigError("event_recorder webhook batch settings cannot be negative")
        }
        if !batch && (batchMaxEvents != 0 || batchMaxBytes != 0 || batchFlushInterval != .zero) {
            throw ConfigError("event_recorder webhook batch settings require batch: true")
        }
    }
}

extension EventRecorderSettings.KafkaOutput {
    /// Identifies an output that has no name.
    package var destination: String { brokers.sorted().joined(separator: ",") + "/" + topic }

    fileprivate static let section = Section(
        "eventrecorder.plain", zero: Self(),
        fields: [
            Field("name", \.name, .string),
            Field("brokers", \.brokers, .list(.string), print: .always),
            Field("topic", \.topic, .string, print: .always),
            Field("client_id", \.clientID, .string),
            Field("format", \.format, .string(named: "kafka.Format")),
            Field("acks", \.acks, .string(named: "kafka.Acks")),
            Field("compression", \.compression, .string(named: "kafka.Compression")),
            Field("buffer_size", \.bufferSize, .int),
            Field("tls_config", \.tls, .optional(TLSClientSettings.section.type)),
        ]
    ) { (output, _) throws(ConfigError) in
        try output.check()
    }

    private mutating func check() throws(ConfigError) {
        func kafkaError(_ text: String) -> ConfigError { ConfigError("event_recorder kafka" + text) }
        if brokers.isEmpty { throw kafkaError(": at least one broker is required") }
        if brokers.contains("") { throw kafkaError(": broker entries must be non-empty") }
        if !["", "none", "leader", "all"].contains(acks) {
            throw kafkaError(": unknown acks \(Quote.quote(acks)), must be \"none\", \"leader\", or \"all\"")
        }
        if !["", "none", "gzip", "snappy", "lz4", "zstd"].contains(compression) {
            throw kafkaError(": unknown compression \(Quote.quote(compression))")
        }
        if topic.isEmpty { throw kafkaError(" output requires a topic") }
        if format.isEmpty { format = "json" }
        if format != "json" && format != "protobuf" {
            throw kafkaError(": unknown format \(Quote.quote(format)), must be \"json\" or \"protobuf\"")
        }
    }
}

extension EventRecorderSettings.StandardOutput {
    fileprivate static let section = Section.bare(
        "eventrecorder.StdoutOutputConfig", zero: Self(), fields: [Field("name", \.name, .string)])
}
