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
