internal import AMText

/// Why a configuration is rejected.
package struct ConfigError: Error, Sendable, Equatable {
    /// The whole message, which may have several lines.
    package let text: String
    /// The location of the cause, if known.
    package internal(set) var location: SourceLocation?
    /// Where the YAML parser stopped, or nil if the document is valid YAML.
    package internal(set) var stop: SourceLocation?

    /// The path of the invalid value. It is known if a check across sections found the error.
    private(set) var path: ConfigPath?
    /// The individual problems, if the message lists several. They are in the same order.
    package internal(set) var parts: [Part] = []

    /// The message without its file and line prefix, or nil if `text` has no such prefix.
    private var textWithoutLocation: String?

    /// One of several problems in a file.
    package struct Part: Sendable, Hashable {
        package let location: SourceLocation
        /// The problem, without its location.
        package let text: String
        /// A suggested fix, worded as the end of a sentence. May be empty.
        package let advice: String
    }

    package init(_ text: String) { self.text = text }

    /// Returns the error with these secrets redacted. A secret that is a plain word is not redacted:
    /// `password` may be a secret, but it is also the name of a key.
    func hiding(_ secrets: [Secret]) -> ConfigError {
        let long = secrets.filter(\.canBeRedacted).map(\.revealed).filter(text.contains)
        if long.isEmpty { return self }
        let redactor = SecretRedactor(hiding: long)
        var hidden = with(text: redactor.hide(text))
        hidden.parts = parts.map { part in
            Part(location: part.location, text: redactor.hide(part.text), advice: redactor.hide(part.advice))
        }
        return hidden
    }

    /// An error at the same location, without parts.
    func with(text: String) -> ConfigError {
        var error = ConfigError(text)
        (error.location, error.stop, error.path) = (location, stop, path)
        return error
    }

    /// One error that lists type errors.
    static func listing(_ parts: [Part]) -> ConfigError {
        let lines = parts.map { "line \($0.location.line): \($0.text)" }
        var error = yaml("unmarshal errors:\n  " + lines.joined(separator: "\n  "))
        error.parts = parts
        return error
    }

    /// An error about the value at a path, relative to the section that reports it.
    init(_ text: String, at path: ConfigPath) {
        self.text = text
        self.path = path
    }

    /// An error about a node.
    init(_ text: String, at node: YAMLNode) {
        self.text = text
        location = SourceLocation(node)
    }

    /// The same error, with its path relative to an outer section.
    func within(_ outer: ConfigPath) -> ConfigError {
        var error = self
        error.path = outer.appending(path ?? ConfigPath())
        return error
    }

    /// Compares the messages, not the locations.
    package static func == (a: ConfigError, b: ConfigError) -> Bool { a.text == b.text }

    /// An error of the YAML layer, `yaml: TEXT`.
    static func yaml(_ text: String) -> ConfigError { ConfigError("yaml: " + text) }
}

// Errors that name their file, for a configuration that uses `--config.dir` or `--config.expand-env`.
extension ConfigError {
    /// Whether each line of the message begins with `FILE:LINE:COLUMN: `.
    package var namesFiles: Bool { textWithoutLocation != nil }

    /// The error with `FILE:LINE:COLUMN: ` before each problem.
    /// - Parameter main: The file to blame if the cause has no location.
    func namingFiles(main: String) -> ConfigError {
        func line(_ location: SourceLocation, _ text: String) -> String {
            "\(location.file ?? main):\(location.line):\(location.column): \(text)"
        }
        let location = location ?? stop ?? SourceLocation(file: main, line: 1, column: 1)
        // If `stop` is nil, the line number in the parser's message is the only one known, so it is kept.
        let lines =
            parts.isEmpty
            ? [line(location, stop == nil ? text : ErrorReview.withoutLine(text))]
            : parts.map { line($0.location, $0.text) }
        var error = with(text: lines.joined(separator: "\n"))
        (error.location, error.parts, error.textWithoutLocation) = (location, parts, text)
        return error
    }

    /// Returns the part of the error that concerns one file, without location prefixes, or nil if there is
    /// none.
    func cause(in file: String?) -> ConfigError? {
        guard !parts.isEmpty else {
            return location?.file == file ? with(text: textWithoutLocation ?? text) : nil
        }
        let own = parts.filter { $0.location.file == file }
        return own.isEmpty ? nil : .listing(own)
    }
}

extension ConfigError: CustomStringConvertible {
    package var description: String { text }
}
