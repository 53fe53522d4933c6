package import AMConfig
package import AMModel
internal import AMTemplate
package import AMText

/// An entry of `inbound_webhooks` with its templates compiled. It turns a body into alerts.
package final class InboundWebhook: InboundConverter {
    /// The compiled template of one setting.
    struct Template: Sendable {
        /// The setting's key in error messages, such as `labels.alertname`.
        let key: String
        /// The name of the label or annotation.
        let name: String
        let compiled: CompiledTemplate
    }

    let name: String
    let listPath: [String]?
    /// Sorted by name.
    let labels: [Template]
    let annotations: [Template]
    let generatorURL: Template
    let resolved: Template
    let eventTime: Template?
    let notice: Template?
    let lasts: GoDuration
    private let identifiedBy: [String]

    /// How long an alert fires if no request is expected to resolve it: its `notice` template is true, or its
    /// body was not understood.
    var noticeDuration: GoDuration { min(lasts, .hours(1)) }

    /// Compiles the inbound webhooks of a configuration, keyed by name.
    /// - Throws: The first template error, with its source location.
    package static func all<Integration>(of configuration: Configuration<Integration>, zones: ZoneDatabase)
        throws(ConfigError) -> [String: InboundWebhook]
    {
        guard !configuration.inboundWebhooks.isEmpty else { return [:] }
        let cache = TemplateCache(TemplateSet(functions: InboundFunctions.table(zones: zones)))
        var all: [String: InboundWebhook] = [:]
        for (index, settings) in configuration.inboundWebhooks.enumerated() {
            all[settings.name] = try InboundWebhook(settings) { (keys, text) throws(ConfigError) in
                let (key, compiled) = (keys.joined(separator: "."), cache.compile(text, as: .text))
                let undefined = compiled.undefinedReferences.first.map {
                    "template \(Quote.quote($0)) is not defined; the files of templates are for notifications"
                }
                guard let problem = compiled.failure?.message ?? undefined else {
                    return Template(key: key, name: keys[keys.count - 1], compiled: compiled)
                }
                let path = keys.reduce(ConfigPath().key("inbound_webhooks").index(index)) { $0.key($1) }
                let prefix = configuration.locations.nearest(to: path).map { "\($0.shortText): " } ?? ""
                throw ConfigError(
                    "\(prefix)inbound webhook \(Quote.quote(settings.name)): \(key): \(problem)")
            }
        }
        return all
    }

    private init(
        _ settings: InboundWebhookSettings,
        compile: (_ keys: [String], String) throws(ConfigError) -> Template
    ) throws(ConfigError) {
        name = settings.name
        listPath = settings.listPath
        lasts = settings.lasts
        labels = try settings.labels.sorted(by: <).map { (label) throws(ConfigError) in
            try compile(["labels", label.key], label.value)
        }
        annotations = try settings.annotations.sorted(by: <).map { (annotation) throws(ConfigError) in
            try compile(["annotations", annotation.key], annotation.value)
        }
        generatorURL = try compile(["generator_url"], settings.generatorURL)
        resolved = try compile(["resolved"], settings.resolved)
        eventTime = settings.eventTime.isEmpty ? nil : try compile(["event_time"], settings.eventTime)
        notice = settings.notice.isEmpty ? nil : try compile(["notice"], settings.notice)
        identifiedBy = settings.identifiedBy
    }

    /// Returns the labels by which later requests are matched to this alert: those in `identified_by`, or all
    /// labels if the alert has none of them. Returns nil if neither `identified_by` nor `event_time` is set.
    /// - Parameter labels: All rendered labels, including empty ones.
    func identity(among labels: [Label]) -> LabelSet? {
        if identifiedBy.isEmpty, eventTime == nil { return nil }
        let named = labels.filter { identifiedBy.contains($0.name) }
        return LabelSet(named.allSatisfy(\.value.isEmpty) ? labels : named)
    }

    package func post(from body: [UInt8], query: String = "", at now: Timestamp) throws(InboundFault)
        -> InboundPost
    {
        var conversion = try InboundConversion(body, query: query, for: self, at: now)
        return try conversion.run()
    }

    /// Converts a body as `post` does.
    /// - Returns: The result, and whether the body could be parsed. If not, the alert only quotes the body.
    package func preview(_ body: [UInt8], at now: Timestamp) throws(InboundFault)
        -> (post: InboundPost, isParsed: Bool)
    {
        var conversion = try InboundConversion(body, query: "", for: self, at: now)
        return (try conversion.run(), conversion.syntaxError == nil)
    }
}
