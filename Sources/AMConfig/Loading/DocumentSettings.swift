internal import AMBytes
internal import AMModel
internal import AMText

/// The whole file as it is written.
struct DocumentSettings: Sendable {
    @Indirect var global: GlobalSettings?
    var route: RouteSettings?
    var inhibitRules: [InhibitRuleSettings] = []
    var receivers: [ReceiverSettings] = []
    var templates: [String] = []
    var muteTimeIntervals: [NamedIntervalSettings] = []
    var timeIntervals: [NamedIntervalSettings] = []
    @Indirect var tracing = TracingSettings()
    var eventRecorder = EventRecorderSettings()
    /// What comes from `--config.dir`; set before the file is decoded.
    var added = AddedEntries()
    var silencePolicy: SilencePolicy?
    var heartbeats: [HeartbeatSettings] = []
    var inboundWebhooks: [InboundWebhookSettings] = []

    /// The section of the whole file, with the integrations of a catalogue.
    static func section<Integration>(_ catalogue: IntegrationCatalogue<Integration>) -> Section<
        DocumentSettings
    > {
        let receiver = ReceiverSettings.type(catalogue)
        let interval = NamedIntervalSettings.section("time interval")
        let muteInterval = NamedIntervalSettings.section("mute time interval")
        return Section(
            "config.plain", zero: DocumentSettings(),
            fields: [
                Field("global", \.global, .optional(GlobalSettings.section(catalogue).type)),
                Field("route", \.route, .optional(RouteSettings.type)),
                Field(
                    "inhibit_rules", \.inhibitRules,
                    .deferred(.list(InhibitRuleSettings.section.type, named: "[]common.InhibitRule"))),
                Field("receivers", \.receivers, .list(receiver, named: "[]config.Receiver")),
                Field("templates", \.templates, .list(.string), print: .always),
                Field(
                    "mute_time_intervals", \.muteTimeIntervals,
                    .list(muteInterval.type, named: "[]config.MuteTimeInterval")),
                Field(
                    "time_intervals", \.timeIntervals, .list(interval.type, named: "[]config.TimeInterval")),
                Field("tracing", \.tracing, TracingSettings.section.type),
                Field("event_recorder", \.eventRecorder, EventRecorderSettings.section.type),
                Field("silence_policy", \.silencePolicy, .optional(SilencePolicy.section.type)).own(),
                Field(
                    "heartbeats", \.heartbeats,
                    .deferred(.list(HeartbeatSettings.section.type, named: "[]config.Heartbeat"))
                ).own(),
                Field(
                    "inbound_webhooks", \.inboundWebhooks,
                    .deferred(.list(InboundWebhookSettings.section.type, named: "[]config.InboundWebhook"))
                ).own(),
            ]
        ) { (document, _) throws(ConfigError) in
            try document.check(catalogue)
        }
    }

    /// Checks the references between sections, and lets the integrations inherit from `global`.
    /// Source: config.Config.UnmarshalYAML.
    private mutating func check<Integration>(_ catalogue: IntegrationCatalogue<Integration>)
        throws(ConfigError)
    {
        var global = self.global ?? .standard
        try Self.within(ConfigPath().key("global")) { () throws(ConfigError) in try global.check(catalogue) }
        var names = Set<String>(minimumCapacity: receivers.count)
        for index in receivers.indices {
            let name = receivers[index].name
            var path: ConfigPath { ConfigPath().key("receivers").index(index) }
            guard names.insert(name).inserted else {
                throw ConfigError(
                    "notification config name \(Quote.quote(name)) is not unique", at: path.key("name"))
            }
            try Self.within(path) { () throws(ConfigError) in
                guard added.receivers.contains(index) else {
                    return try receivers[index].inherit(from: &global, catalogue)
                }
                var resolved = global
                resolved.resolvePaths(in: added.mainDirectory)
                try receivers[index].inherit(from: &resolved, catalogue)
            }
        }
        self.global = global
        guard let route else { throw ConfigError("no routes provided") }
        try Self.within(ConfigPath().key("route")) { () throws(ConfigError) in
            try route.checkRoot()
            try route.checkReceivers(names)
        }
        let known = try intervalNames()
        try Self.within(ConfigPath().key("route")) { () throws(ConfigError) in
            try route.checkTimeIntervals(known)
        }
        try checkOnCall(intervals: known)
        try NameInURL.checkUnique(heartbeats.map(\.name), of: "heartbeat", in: "heartbeats")
        try NameInURL.checkUnique(inboundWebhooks.map(\.name), of: "inbound webhook", in: "inbound_webhooks")
    }

    /// Runs a check of a value; its errors get the path of the value.
    static func within<Value>(
        _ path: @autoclosure () -> ConfigPath, _ body: () throws(ConfigError) -> Value
    ) throws(ConfigError) -> Value {
        do throws(ConfigError) {
            return try body()
        } catch {
            throw error.within(path())
        }
    }

    private func intervalNames() throws(ConfigError) -> Set<String> {
        var names: Set<String> = []
        for (key, kind, intervals) in [
            ("mute_time_intervals", "mute time interval", muteTimeIntervals),
            ("time_intervals", "time interval", timeIntervals),
        ] {
            for (index, interval) in intervals.enumerated() where !names.insert(interval.name).inserted {
                throw ConfigError(
                    "\(kind) \(Quote.quote(interval.name)) is not unique",
                    at: ConfigPath().key(key).index(index).key("name"))
            }
        }
        return names
    }

    /// Resolves relative paths against the file's directory. A path that several receivers inherit from
    /// `global` gets the directory prefixed only once, whereas Alertmanager prefixes it repeatedly.
    mutating func resolvePaths(in directory: String) {
        templates = templates.enumerated().map { index, pattern in
            FilePath.join(added.templates.contains(index) ? added.directory : directory, pattern)
        }
        global?.resolvePaths(in: directory)
        for index in receivers.indices where !added.receivers.contains(index) {
            receivers[index].resolvePaths(in: directory)
        }
        eventRecorder.resolvePaths(in: directory)
    }
}
