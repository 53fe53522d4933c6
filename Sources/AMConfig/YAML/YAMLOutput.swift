internal import AMText

/// A configuration, or a part of it, that is to be printed as YAML.
package indirect enum YAMLOutput: Sendable, Hashable {
    /// `null`
    case null
    /// A number or a boolean, as it is written.
    case literal(String)
    /// Quoted where necessary.
    case text(String)
    /// Printed as `<secret>`.
    case secret(Secret)
    case list([YAMLOutput])
    /// A mapping with user-defined keys. In the order of printing.
    case map([Pair])
    /// A section. In the order of printing.
    case fields([Entry])

    /// One key of a free-form mapping with its value.
    package struct Pair: Sendable, Hashable {
        let key: YAMLOutput
        let value: YAMLOutput
    }

    /// One field of a section.
    package struct Entry: Sendable, Hashable {
        let key: String
        /// Whether a list is printed on one line.
        let isFlow: Bool
        /// Whether the section also has the key with `_file` at its end, which reads the value from a file.
        let hasFileVariant: Bool
        let value: YAMLOutput

        package init(key: String, isFlow: Bool = false, hasFileVariant: Bool = false, value: YAMLOutput) {
            self.key = key
            self.isFlow = isFlow
            self.hasFileVariant = hasFileVariant
            self.value = value
        }
    }

    /// A mapping of names, sorted as Alertmanager sorts them.
    static func map(_ entries: [String: YAMLOutput]) -> YAMLOutput {
        .map(
            entries.sorted { YAMLKeyOrder.precedes($0.key, $1.key) }
                .map { Pair(key: .text($0.key), value: $0.value) })
    }

    /// Visits the fields of all sections.
    func eachField(at path: ConfigPath = ConfigPath(), _ visit: (Entry, ConfigPath) -> Void) {
        switch self {
        case .null, .literal, .text, .secret: break
        case .list(let elements):
            for (index, element) in elements.enumerated() { element.eachField(at: path.index(index), visit) }
        case .map(let pairs):
            for pair in pairs {
                guard case .text(let key) = pair.key else { continue }
                pair.value.eachField(at: path.key(key), visit)
            }
        case .fields(let entries):
            for entry in entries {
                visit(entry, path.key(entry.key))
                entry.value.eachField(at: path.key(entry.key), visit)
            }
        }
    }

    /// Text in Go's quotes.
    static func goQuoted(_ text: String) -> String { Quote.quote(text) }
}
