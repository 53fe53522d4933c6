internal import AMModel
internal import AMText

/// An entry of `heartbeats` as it is written.
struct HeartbeatSettings: Sendable {
    var name = ""
    var matchers: [Matcher] = []
    var timeout: GoDuration?
    var labels: [String: String] = [:]
    var annotations: [String: String] = [:]

    private static let minTimeout = GoDuration.seconds(10)

    static let section = Section(
        "config.Heartbeat", zero: HeartbeatSettings(),
        fields: [
            Field("name", \.name, .string),
            Field("matchers", \.matchers, .matchers),
            Field("timeout", \.timeout, .optional(.duration)),
            Field("labels", \.labels, .map(.string)),
            Field("annotations", \.annotations, .map(.string)),
        ]
    ) { (heartbeat, decoding) throws(ConfigError) in
        try heartbeat.check(decoding.environment.dialect)
    }

    private func check(_ dialect: MatcherDialect) throws(ConfigError) {
        try NameInURL.check(name, of: "heartbeat")
        let which = "heartbeat \(Quote.quote(name))"
        guard let timeout else { throw ConfigError("missing timeout in \(which)") }
        if timeout < Self.minTimeout {
            throw ConfigError("timeout must be at least 10s in \(which)", at: ConfigPath().key("timeout"))
        }
        for label in Heartbeat.reservedLabels where labels[label] != nil {
            throw ConfigError(
                "the label \(label) is set by the server and not allowed in \(which)",
                at: ConfigPath().key("labels").key(label))
        }
        for (key, texts) in [("labels", labels), ("annotations", annotations)] {
            for name in texts.keys.sorted() where !dialect.isValidLabelName(name) {
                throw ConfigError(
                    "invalid name \(Quote.quote(name)) in the \(key) of \(which)", at: ConfigPath().key(key))
            }
        }
    }

    /// The heartbeat for the engine.
    var heartbeat: Heartbeat {
        Heartbeat(
            name: name, matchers: matchers, timeout: timeout ?? .zero,
            labels: LabelSet(labels.map { Label($0.key, $0.value) }),
            annotations: LabelSet(annotations.map { Label($0.key, $0.value) }))
    }
}
