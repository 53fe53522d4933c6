package import AMModel

/// One remark about a configuration.
package struct ReviewFinding: Sendable, Hashable {
    package enum Severity: Int, Sendable, Hashable, Comparable, CaseIterable {
        /// Good to know.
        case note
        /// Probably not what was meant.
        case warning
        /// It cannot work.
        case error

        package var name: String {
            switch self {
            case .note: "note"
            case .warning: "warning"
            case .error: "error"
            }
        }

        package static func < (a: Severity, b: Severity) -> Bool { a.rawValue < b.rawValue }
    }

    package let severity: Severity
    /// An identifier for the kind of finding, such as `route-shadowed`. It does not change between versions.
    package let code: String
    /// The value that it is about.
    package let path: ConfigPath
    /// The location of that value, or nil if it is not in the file.
    package private(set) var location: SourceLocation?
    /// A sentence without its full stop.
    package let message: String
    /// A suggested fix. May be empty.
    package let suggestion: String

    /// A finding whose location is filled in later.
    package init(
        _ severity: Severity, _ code: String, at path: ConfigPath, _ message: String, suggestion: String = ""
    ) {
        self.severity = severity
        self.code = code
        self.path = path
        self.message = message
        self.suggestion = suggestion
    }

    /// The same finding with its location in the file, unless it already has one.
    func located(in locations: SourceLocations) -> ReviewFinding {
        location == nil ? located(at: locations.nearest(to: path)) : self
    }

    package func located(at location: SourceLocation?) -> ReviewFinding {
        var copy = self
        copy.location = location
        return copy
    }
}

// How a server reports a finding.
extension ReviewFinding {
    /// The message with its location and suggestion, as the server's status shows it.
    package var sentence: String {
        let start = message.prefix(1).uppercased() + message.dropFirst()
        return start + (location.map { " (\($0.shortText))" } ?? "") + "."
            + (suggestion.isEmpty ? "" : " " + suggestion)
    }

    package var logLine: LogLine {
        LogLine(
            .warn, "The configuration has a problem", component: "configuration",
            [LogField("code", code), LogField("problem", sentence)])
    }
}
