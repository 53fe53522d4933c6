package import AMConfig
internal import AMModel
package import AMTemplate
package import AMText

/// A configuration string that is a template. It is compiled once for each loaded configuration. As in
/// Alertmanager, its errors are reported only when it is rendered.
package struct MessageTemplate: Sendable {
    package let source: String
    /// Nil if the source is a literal that needs no rendering.
    let compiled: CompiledTemplate?
    package let engine: TemplateSet.Engine
    /// Whether the rendered output is a secret, which is redacted in logs and error messages.
    private(set) var isSecret = false

    /// - Parameter set: The templates that it may call.
    package init(_ source: String, as engine: TemplateSet.Engine, in set: TemplateSet) {
        self.init(source, engine, set.compile)
    }

    /// Uses `cache`, so that equal strings in a configuration share one compiled template.
    package init(_ source: String, as engine: TemplateSet.Engine, in cache: TemplateCache) {
        self.init(source, engine, cache.compile)
    }

    private init(
        _ source: String, _ engine: TemplateSet.Engine,
        _ compile: (String, TemplateSet.Engine) -> CompiledTemplate
    ) {
        self.source = source
        self.engine = engine
        let isPlain = engine == .text && !source.containsBytes(of: "{")
        compiled = source.isEmpty || isPlain ? nil : compile(source, engine)
    }

    /// Returns a copy whose rendered output is treated as a secret.
    package func asSecret() -> MessageTemplate {
        var template = self
        template.isSecret = true
        return template
    }

    /// Whether the result is always empty.
    package var isEmpty: Bool { source.isEmpty }

    /// Renders the template with data that do not come from a notification.
    /// - Parameters:
    ///   - labels: The templates that route labels may call, or nil if the route labels are already rendered.
    ///   - asPointer: Whether the template gets a Go pointer to the data, as it does in the server. This only
    ///     changes the type names that are printed, for example in error messages.
    /// - Throws: `TemplateError` with Go's error message.
    package func rendered(
        _ data: TemplateData, at moment: Timestamp, routeLabelsIn labels: TemplateSet?, asPointer: Bool
    ) throws(TemplateError) -> TemplateText {
        guard let compiled else { return TemplateText(source) }
        let scope = labels.flatMap { set in
            data.routeLabels.map { RouteLabelScope($0) { MessageTemplate($0.string, as: .text, in: set) } }
        }
        return try compiled.render(
            asPointer ? .pointer(data) : .object(data), at: moment, attachment: scope)
    }
}

extension IntegrationResources {
    /// Compiled once, because tests and fuzzers create thousands of resources.
    private static let builtInTemplates = BuiltInTemplates.set(zones: ZoneDatabase { _ in nil })

    /// Resources with only the built-in templates, and with UTC as the only zone.
    package init(files: FileAccess) { self.init(files: files, templates: Self.builtInTemplates) }

    /// A template for plain text.
    package func text(_ source: String) -> MessageTemplate {
        MessageTemplate(source, as: .text, in: cache)
    }

    /// Compiles an HTML template, which escapes each value according to its context.
    package func html(_ source: String) -> MessageTemplate {
        MessageTemplate(source, as: .html, in: cache)
    }
}
