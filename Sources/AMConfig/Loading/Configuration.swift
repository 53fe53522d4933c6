package import AMBytes
package import AMModel
internal import AMText

/// A loaded configuration: parsed, validated, and with all defaults filled in.
package struct Configuration<Integration: Sendable>: Sendable {
    /// What the engine needs.
    package let settings: Settings
    /// In file order.
    package let receivers: [ConfiguredReceiver<Integration>]
    /// The receivers that a route names or that get handover notices. Without duplicates, in file order.
    package let usedReceivers: [String]
    /// The globs of `templates`, resolved against the directory of the file.
    package internal(set) var templates: [String]
    /// The configuration printed as YAML, with defaults filled in and secrets redacted. It is computed on
    /// first use, because printing takes a third of the load time.
    package let printed: LazyValue<String>
    /// The bytes of the files; the configuration's hash is computed from them.
    package let source: [UInt8]
    /// Log lines about the file. In the order of the file.
    package let warnings: [LogLine]
    /// Warnings that the server shows in its status, as whole sentences.
    package let statusWarnings: [String]
    /// The tracing settings, or nil if tracing is off.
    @Indirect package private(set) var tracing: TracingSettings?
    /// The values of the settings that are declared as secret. To hide secrets, use `maskedValues`.
    package let declaredSecrets: [Secret]
    /// All that `printed` masks. Besides `declaredSecrets`, these are variables, and the values of fields,
    /// headers and URL parameters with the name of a secret. Some are too short to be searched for.
    package let maskedValues: LazyValue<[Secret]>
    /// The parsed file with its source locations, which `review` needs to report problems.
    @Indirect var written: WrittenConfiguration

    package var original: String { printed.value }
    package var eventRecorder: EventRecorderSettings { written.document.eventRecorder }

    /// The log line that names the files of `--config.dir`, or nil if there is no such directory.
    package var directoryLine: LogLine? {
        let sources = written.sources
        guard !sources.additions.directory.isEmpty else { return nil }
        let read = LogField("files", .list(sources.added.compactMap(\.path)))
        let skipped = sources.skipped.isEmpty ? [] : [LogField("skipped", .list(sources.skipped))]
        return LogLine(.info, "Read the files of --config.dir", component: "configuration", [read] + skipped)
    }

    /// The number of integrations of the used receivers.
    package var usedIntegrationCount: Int {
        let used = Set(usedReceivers)
        return receivers.reduce(0) { $0 + (used.contains($1.name) ? $1.integrations.count : 0) }
    }
}

/// A receiver with its integrations.
package struct ConfiguredReceiver<Integration: Sendable>: Sendable {
    /// An integration that is ready to send notifications.
    package struct Ready: Sendable {
        package let reference: IntegrationRef
        package let integration: Integration
        /// The value for `IntegrationRef.settingsHash`.
        package let settingsHash: UInt64?
    }

    package let name: String
    /// The same as `Receiver.integrations`.
    package let integrations: [IntegrationRef]
    /// The settings of `integrations`, in the same order.
    let entries: [ReceiverSettings.Entry]
    let kinds: [IntegrationKind<Integration>]

    /// Creates the integrations; done at each load for the receivers that a route uses.
    /// Source: config/receiver BuildReceiverIntegrations.
    /// - Throws: The errors of all integrations that cannot be created, joined by semicolons.
    package func build(_ resources: IntegrationResources) throws(ConfigError) -> [Ready] {
        var ready: [Ready] = []
        var errors: [String] = []
        for (reference, entry) in zip(integrations, entries) {
            guard let settings = entry.settings else { preconditionFailure("Loading rejects null entries.") }
            let kind: IntegrationKind<Integration> = kinds[entry.kind]
            do throws(ConfigError) {
                ready.append(
                    Ready(
                        reference: reference, integration: try kind.make(settings, resources),
                        settingsHash: kind.settingsHash(settings)))
            } catch {
                errors.append(error.text)
            }
        }
        guard errors.isEmpty else { throw ConfigError(errors.joined(separator: "; ")) }
        return ready
    }
}

extension Configuration {
    /// Returns warnings about routes whose `repeat_interval` cannot work as configured.
    /// Source: app/reloader.go.
    package func routeWarnings() -> [LogLine] {
        var lines: [LogLine] = []
        Self.walk(settings.route, parentKey: nil) { route, key in
            if route.repeatInterval < route.groupInterval {
                lines.append(
                    LogLine(
                        .warn,
                        """
                        repeat_interval is less than group_interval. \
                        Notifications will not repeat until the next group_interval.
                        """,
                        component: "configuration",
                        [
                            LogField("repeat_interval", .duration(route.repeatInterval)),
                            LogField("group_interval", .duration(route.groupInterval)),
                            LogField("route", key()),
                        ]))
            }
        }
        return lines
    }

    /// Visits each route. Its key is passed as a closure, because few visits need it.
    private static func walk(
        _ route: Route, parentKey: LazyValue<String>?, _ visit: (Route, () -> String) -> Void
    ) {
        let matchers: [Matcher] = route.matchers
        @Sendable func key() -> String { GroupKey.routeKey(parent: parentKey?.value, matchers: matchers) }
        visit(route, key)
        guard !route.children.isEmpty else { return }
        let cached = LazyValue<String>(key)
        for child in route.children { walk(child, parentKey: cached, visit) }
    }
}
