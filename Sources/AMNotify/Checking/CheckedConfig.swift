package import AMConfig
package import AMModel
package import AMText

/// The result of checking one configuration file.
package struct CheckedConfig: Sendable {
    package struct LoadError: Sendable, Equatable {
        /// Alertmanager's error message.
        package var text: String
        /// The source location of the error, if known.
        package var location: SourceLocation?
    }

    /// The numbers that the report prints.
    package struct Found: Sendable, Equatable {
        package var inhibitRules: Int
        package var receivers: Int
        /// The number of glob patterns in `templates`, not the number of files.
        package var templates: Int
    }

    /// A route and the times of its notifications.
    package struct RouteTimetable: Sendable, Equatable {
        package var path: ConfigPath
        package var location: SourceLocation?
        package var receiver: String
        package var timetable: Timetable
    }

    /// The path as it was given.
    package let path: String
    /// Why the file cannot be loaded, or nil if it can.
    package let rejection: LoadError?
    /// The counts, or nil if the file is invalid or is a `--web.access-file` instead of a configuration.
    package let found: Found?
    /// Why the template files cannot be used, or nil if they can.
    package var templatesError: String?
    /// The template files that are not UTF-8, as `path:line: reason`.
    var encodingWarnings: [String] = []
    /// The lines that a server would log while it reads the file.
    package var warnings: [LogLine] = []
    /// The keys that Alertmanager would reject.
    package var ownKeys: [OwnKey] = []
    /// The files and variables that Alertmanager would not read.
    var ownInputs: [OwnInput] = []
    /// The functions, fields and built-in templates that the user's templates need and Alertmanager lacks.
    /// Empty unless `ConfigCheck.Options.findsOwnNames` is set.
    var ownNames: [OwnName] = []
    /// The problems and hints, in file order. Empty unless `ConfigCheck.Options.explains` is set.
    package var findings: [ReviewFinding] = []
    /// All routes, each before its children. Empty unless `ConfigCheck.Options.explains` is set.
    package var routes: [RouteTimetable] = []

    init(path: String, rejection: LoadError) {
        self.path = path
        self.rejection = rejection
        found = nil
    }

    init(path: String, found: Found) {
        self.path = path
        rejection = nil
        self.found = found
    }

    /// Checks the file of `--web.access-file`.
    package init(path: String, as file: AccessFile, files: FileAccess, explains: Bool) {
        self.path = path
        found = nil
        var all: [ReviewFinding]
        do throws(ConfigError) {
            all = try file.read(path: path, files: files).problems
        } catch {
            all = [ReviewFinding(.error, "refused", at: ConfigPath(), error.text)]
        }
        rejection = all.first { $0.severity == .error }.map { LoadError(text: $0.message) }
        if explains { findings = all }
    }

    /// Whether a server would fail to start with the file.
    package var isFailed: Bool { rejection != nil || templatesError != nil }

    /// Whether the configuration works only with AMServer. Alertmanager would reject it, ignore a part of it,
    /// or fail to render its templates.
    package var needsAMServer: Bool { !ownKeys.isEmpty || !ownInputs.isEmpty || !ownNames.isEmpty }

    /// Whether some finding points to a probable mistake.
    package var isDoubtful: Bool { findings.contains { $0.severity >= .warning } }
}
