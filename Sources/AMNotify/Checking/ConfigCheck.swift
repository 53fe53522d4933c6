package import AMConfig
internal import AMModel
import AMTemplate
package import AMText

/// Checks configuration files for `check-config`. On request, it also lists probable mistakes
/// (findings) and when each route notifies.
package struct ConfigCheck: Sendable {
    package struct Options: Sendable {
        /// How matchers are read, and the time zones.
        package var environment: DecodingEnvironment
        /// Whether to also report probable mistakes and when each route notifies.
        package var explains: Bool
        /// The options of the search for probable mistakes. Used if `explains` is true.
        package var review: ReviewOptions
        /// Whether to look for names in templates that Alertmanager lacks.
        package var findsOwnNames = false
        /// Where the files that a configuration names are on this machine.
        package var directories: DirectoryMap = DirectoryMap()

        package init(
            environment: DecodingEnvironment, explains: Bool = false, review: ReviewOptions = ReviewOptions()
        ) {
            self.environment = environment
            self.explains = explains
            self.review = review
        }
    }

    private let options: Options
    private let additions: ConfigAdditions
    private let files: FileAccess
    /// Reads the files of `…_file` settings.
    private var namedFiles: FileAccess { options.directories.reading(files) }
    private let loader: ConfigurationLoader<any Integration>

    package init(_ options: Options, adding additions: ConfigAdditions = ConfigAdditions(), files: FileAccess)
    {
        self.additions = additions
        self.options = options
        self.files = files
        loader = ConfigurationLoader(catalogue: .known, environment: options.environment)
    }

    package func check(path: String) -> CheckedConfig {
        do throws(FileAccess.Failure) {
            return check(try files.read(path), path: path)
        } catch {
            return unreadable(path, error.text)
        }
    }

    private func unreadable(_ path: String, _ text: String) -> CheckedConfig {
        var checked = CheckedConfig(path: path, rejection: CheckedConfig.LoadError(text: text))
        if options.explains { checked.findings = [ReviewFinding(.error, "refused", at: ConfigPath(), text)] }
        return checked
    }

    /// Checks the contents of a file. The file itself need not exist.
    package func check(_ bytes: [UInt8], path: String) -> CheckedConfig {
        let sources: ConfigSources
        do throws(ConfigError) {
            sources = try ConfigSources(bytes, path: path, adding: additions, files: files)
        } catch {
            return unreadable(path, error.text)
        }
        let configuration: Configuration<any Integration>
        do throws(ConfigError) {
            configuration = try loader.load(sources).mappingTemplates(options.directories)
        } catch {
            return refused(error, sources, path)
        }
        do throws(ConfigError) {
            _ = try InboundWebhook.all(of: configuration, zones: options.environment.zones)
        } catch {
            return unreadable(path, error.text)
        }
        var checked = CheckedConfig(path: path, found: CheckedConfig.Found(configuration))
        checked.warnings = configuration.warnings
        checked.ownKeys = configuration.ownKeys
        checked.ownInputs = configuration.ownInputs
        if options.findsOwnNames {
            let texts = templateTexts(configuration).compactMap { $0 }
            let secrets = options.review.looksForFiles ? secretTemplates(configuration) : []
            checked.ownNames =
                OwnNameCheck(configuration, files: texts, secrets: secrets, zones: options.environment.zones)
                .found
        }
        guard options.explains || !configuration.templates.isEmpty else { return checked }
        var set: TemplateSet?
        var loadFindings: [ReviewFinding] = []
        var lastPath: String?
        do throws(TextFailure) {
            let loading = TemplateLoading(zones: options.environment.zones)
            set = try loading.load(configuration.templates, files: files, lastPath: &lastPath) {
                path, problem in
                let text: String = problem.message(in: path)
                checked.encodingWarnings.append(text)
                loadFindings.append(
                    ReviewFinding(.warning, "template-encoding", at: ConfigPath().key("templates"), text)
                        .located(at: SourceLocation(file: path, line: problem.line ?? 1, column: 1)))
            }
        } catch {
            checked.templatesError = error.text
            loadFindings.append(Self.rejection(error, of: lastPath))
        }
        if options.explains { explain(&checked, configuration, set, loadFindings) }
        return checked
    }

    /// The finding about a template file that cannot be loaded, or about a pattern if `path` is nil.
    private static func rejection(_ failure: TextFailure, of path: String?) -> ReviewFinding {
        let location: SourceLocation? = path.map { path in
            SourceLocation(ofTemplateError: failure.text, in: path)
                ?? SourceLocation(file: path, line: 1, column: 1)
        }
        return ReviewFinding(.error, "template-broken", at: ConfigPath().key("templates"), failure.text)
            .located(at: location)
    }

    /// The finding about a template, located in the template file where it fails. If several files have that
    /// name, the finding stays at the setting.
    private static func finding(_ fault: TemplateCheck.Fault, among paths: [String]) -> ReviewFinding {
        let found = Set(paths.compactMap { SourceLocation(ofTemplateError: fault.message, in: $0) })
        return fault.finding.located(at: found.count == 1 ? found.first : nil)
    }

    private func refused(_ error: ConfigError, _ sources: ConfigSources, _ path: String) -> CheckedConfig {
        let findings = sources.findings(about: error)
        var checked = CheckedConfig(
            path: path,
            rejection: CheckedConfig.LoadError(text: error.text, location: findings.first?.location))
        if options.explains { checked.findings = findings }
        return checked
    }

    private func explain(
        _ checked: inout CheckedConfig, _ configuration: Configuration<any Integration>, _ set: TemplateSet?,
        _ loadFindings: [ReviewFinding]
    ) {
        var findings = configuration.review(options.review, files: namedFiles)
        if options.review.looksForFiles {
            findings += AWSCredentialCheck(files: namedFiles, variable: additions.variable).findings(
                configuration)
        }
        let texts = templateTexts(configuration)
        if let set {
            let isComplete = options.review.looksForFiles || !texts.contains { $0 == nil }
            let check = TemplateCheck(set, isComplete: isComplete)
            let paths: [String] = texts.compactMap { $0?.path }
            findings += check.faultsWithSamples(of: configuration).map { Self.finding($0, among: paths) }
            let resources = IntegrationResources(files: namedFiles, templates: set)
            findings += EscapingCheck(resources.cache).findings(configuration)
            findings += BlocksCheck(resources: resources, files: texts.compactMap { $0?.text }).findings(
                configuration)
        }
        findings += loadFindings
        for case (let path, let text)? in texts where TypographicQuotes.areInActions(text) {
            let line: Int? = text.split(separator: "\n", omittingEmptySubsequences: false)
                .firstIndex { TypographicQuotes.areInActions(String($0)) }
            findings.append(
                ReviewFinding(
                    .warning, "typographic-quotes", at: ConfigPath().key("templates"),
                    "\(path) has typographic quotes between {{ and }}, which quote nothing",
                    suggestion: "Write \" in their place."
                ).located(at: SourceLocation(file: path, line: (line ?? 0) + 1, column: 1)))
        }
        findings += GroupLabelCheck(files: texts.compactMap { $0?.text }).findings(configuration)
        checked.findings = configuration.located(findings)
        checked.routes = configuration.routesWithPaths.map { path, route in
            CheckedConfig.RouteTimetable(
                path: path, location: configuration.locations.nearest(to: path), receiver: route.receiver,
                timetable: Timetable(route))
        }
    }

    /// Returns the contents of the secret files that contain a template, as a webhook's `url_file` may.
    /// Unreadable files are skipped here, because `Configuration.review` reports them.
    private func secretTemplates(
        _ configuration: Configuration<any Integration>
    ) -> [(text: String, location: SourceLocation)] {
        configuration.filesWithLocations.compactMap { file, location in
            guard let bytes = try? namedFiles.read(file), bytes.contains(UInt8(ascii: "{")) else {
                return nil
            }
            return (GoUTF8.string(bytes), location)
        }
    }

    /// Reads the template files. The list has a nil for each unreadable file, and for each pattern that
    /// matches no file.
    private func templateTexts(
        _ configuration: Configuration<any Integration>
    ) -> [(path: String, text: String)?] {
        var texts: [(path: String, text: String)?] = []
        for pattern in configuration.templates {
            let paths = (try? files.glob(pattern)) ?? []
            if paths.isEmpty { texts.append(nil) }
            for path in paths {
                texts.append(
                    (try? files.read(path)).map { (path, GoUTF8.string(FileText.normalized($0))) })
            }
        }
        return texts
    }
}

extension CheckedConfig.Found {
    init<Integration>(_ configuration: Configuration<Integration>) {
        self.init(
            inhibitRules: configuration.settings.inhibitRules.count,
            receivers: configuration.receivers.count, templates: configuration.templates.count)
    }
}
