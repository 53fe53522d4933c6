internal import AMModel

/// A template in a configuration, with its path.
package struct ConfiguredTemplate: Sendable, Hashable {
    /// How a template is executed.
    package enum Engine: Sendable, Hashable {
        case text
        /// Values are escaped according to their context in the HTML.
        case html
    }

    /// Relative to the section that was searched.
    package let path: ConfigPath
    /// The source of the template. It is not redacted, even if it is a secret.
    package let text: String
    package let engine: Engine
    /// Whether the text must not be shown.
    package let isSecret: Bool
}

/// Collects the templates of a section from its fields.
package struct ConfiguredTemplates: Sendable {
    /// In the order of the fields. User-defined keys are sorted.
    package private(set) var found: [ConfiguredTemplate] = []
    /// The path of the current value.
    private var path: ConfigPath
    /// Some fields are text or HTML depending on another setting. While such a field is visited, this is the
    /// chosen engine, and it overrides the one passed to `add`. Otherwise nil.
    private var engine: ConfiguredTemplate.Engine?
    /// Whether strings without a `{`, such as most email addresses, are collected too.
    private let includesPlainText: Bool

    init(at path: ConfigPath, includingPlainText: Bool) {
        self.path = path
        includesPlainText = includingPlainText
    }

    /// Adds a template at the current path; an empty string is ignored.
    package mutating func add(_ text: String, _ engine: ConfiguredTemplate.Engine, isSecret: Bool = false) {
        guard !text.isEmpty, includesPlainText || text.containsBytes(of: "{") else { return }
        found.append(
            ConfiguredTemplate(path: path, text: text, engine: self.engine ?? engine, isSecret: isSecret))
    }

    /// Walks a value one step below the current path.
    mutating func below(_ step: ConfigPath.Step, _ walk: (inout ConfiguredTemplates) -> Void) {
        path.append(step)
        walk(&self)
        path.removeLast()
    }

    /// Runs `walk` with an engine that overrides the engines of the field types.
    mutating func executed(by engine: ConfiguredTemplate.Engine, _ walk: (inout ConfiguredTemplates) -> Void)
    {
        let outer = self.engine
        self.engine = engine
        walk(&self)
        self.engine = outer
    }
}

extension FieldType where Value == String {
    /// A string that is executed as a text template for each notification.
    package static let template = FieldType.template()
    /// A string that is executed as an HTML template for each notification.
    package static let htmlTemplate = FieldType.template(executedAs: .html)

    /// A template. Type errors call its type `name`.
    package static func template(
        named name: String = "string", executedAs engine: ConfiguredTemplate.Engine = .text
    ) -> FieldType {
        FieldType.string(named: name).walked { $1.add($0, engine) }
    }
}

extension FieldType where Value == Secret {
    /// A secret that is executed as a text template for each notification.
    package static let secretTemplate = FieldType.secretTemplate()

    /// A secret template. Type errors call its type `name`.
    package static func secretTemplate(named name: String = "config.plain") -> FieldType {
        FieldType.secret(named: name).walked { $1.add($0.revealed, .text, isSecret: true) }
    }
}

extension FieldType where Value == YAMLValue {
    /// Any value. Each string in it, keys included, is executed as a text template for each notification.
    package static let templateTree = FieldType.any.walked { $0.walkTemplates(&$1) }
}

extension FieldType where Value == [String: YAMLValue] {
    /// A mapping of names to any values; each string and each key in them is a text template.
    package static let templateMap = FieldType.map(.templateTree, named: "map[string]interface {}")
}

extension YAMLValue {
    fileprivate func walkTemplates(_ texts: inout ConfiguredTemplates) {
        switch self {
        case .text(let text): texts.add(text, .text)
        case .list(let values):
            for (index, value) in values.enumerated() {
                texts.below(.index(index)) { value.walkTemplates(&$0) }
            }
        case .map(let pairs):
            for pair in pairs {
                // Keys that are not strings are dropped when the tree is executed.
                guard case .text(let key) = pair.key else { continue }
                texts.below(.key(key)) { texts in
                    if key.utf8.contains(UInt8(ascii: "{")) { texts.add(key, .text) }
                    pair.value.walkTemplates(&texts)
                }
            }
        case .null, .bool, .int, .uint, .float: break
        }
    }
}
