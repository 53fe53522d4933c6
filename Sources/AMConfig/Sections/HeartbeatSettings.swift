internal import AMCore
internal import AMText

/// An entry of `heartbeats` as it is written.
struct HeartbeatSettings: Sendable {
    var name = ""
    var matchers: [Matcher] = []
    var timeout: GoDuration?
    var labels: [String: String] = [:]
    var annotations: [String: String] = [:]

    private static let shortestTimeout = GoDuration.seconds(10)
    /// Limit: a beat must fit into one packet between nodes. Unit: characters.
    private static let longestName = 200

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
        if name.isEmpty { throw ConfigError("missing name in heartbeat") }
        // In a URL, `.` and `..` stand for other paths.
        guard name.utf8.allSatisfy(Self.isAllowedInName), name.count <= Self.longestName, name != ".",
            name != ".."
        else {
            throw ConfigError(
                "invalid heartbeat name \(Quote.quote(name)): it is part of a URL, and may have up to "
                    + "\(Self.longestName) letters, digits, _, - and .", at: ConfigPath().key("name"))
        }
        let which = "heartbeat \(Quote.quote(name))"
        guard let timeout else { throw ConfigError("missing timeout in \(which)") }
        if timeout < Self.shortestTimeout {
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

    private static func isAllowedInName(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "a"..."z", "A"..."Z", "0"..."9", "_", "-", ".": true
        default: false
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

extension DocumentSettings {
    func checkHeartbeats() throws(ConfigError) {
        var names: Set<String> = []
        for (index, name) in heartbeats.map(\.name).enumerated() {
            let path = ConfigPath().key("heartbeats").index(index)
            // The section does not check an entry that is null.
            if name.isEmpty { throw ConfigError("missing name in heartbeat", at: path) }
            guard names.insert(name).inserted else {
                throw ConfigError("heartbeat \(Quote.quote(name)) is not unique", at: path.key("name"))
            }
        }
    }
}
