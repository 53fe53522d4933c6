internal import AMBytes
package import AMModel
package import AMText

/// What a review needs besides the configuration.
package struct ReviewOptions: Sendable {
    /// How long the notification log keeps its entries, `--data.retention`.
    package var retention: GoDuration
    /// The current year. If nil, no interval is reported as past.
    package var year: Int?
    /// The current time. If nil, no `start` of a rotation is reported as future.
    package var now: Timestamp?
    /// Whether to look for the files that the configuration names.
    package var looksForFiles: Bool
    /// `--web.ack-url`, or else `--web.external-url`. Empty if the server has neither, and nil if unknown.
    package var linkBase: String?

    package init(retention: GoDuration = .hours(120), year: Int? = nil, looksForFiles: Bool = true) {
        self.retention = retention
        self.year = year
        self.looksForFiles = looksForFiles
    }
}

extension Configuration {
    /// All findings about the configuration, except those about its templates.
    /// Those about `--config.dir` as a whole come first, and the others follow in the order of the file.
    package func review(_ options: ReviewOptions, files: FileAccess) -> [ReviewFinding] {
        var review = ConfigReview(written: written, settings: settings, options: options)
        review.reviewMatchers(warnings)
        review.reviewRoutes()
        review.reviewTimes()
        review.reviewUse()
        review.reviewOnCall()
        review.reviewStepsWithoutRoute()
        review.reviewDelays()
        review.reviewNotices()
        review.reviewRotations()
        review.reviewBackups()
        review.reviewHeartbeats()
        review.reviewInhibition()
        review.reviewIntervals()
        review.reviewIntervalsOfSilentRoutes()
        review.reviewSecrets()
        review.reviewTexts(written.locations.document)
        review.reviewSilentReceivers()
        review.reviewEntries()
        review.reviewDeprecated()
        review.reviewTemplatePatterns(templates, files)
        if options.looksForFiles {
            review.reviewFiles(files)
            review.reviewSecretFiles(files)
        }
        review.reviewProblems()
        return written.directoryProblems + located(review.findings)
    }

    /// The findings of `review` that would lose notifications or acknowledgements. The server reports them
    /// too.
    package func problems(_ options: ReviewOptions) -> [ReviewFinding] {
        var review = ConfigReview(written: written, settings: settings, options: options)
        review.reviewProblems()
        return written.directoryProblems + located(review.findings)
    }

    /// The warnings of `review` about receivers that notify nobody. They are not among `problems`, because
    /// such a receiver may be intended, as for a `Watchdog` alert. The server only logs them.
    package func silentReceiverWarnings() -> [ReviewFinding] {
        var review = ConfigReview(written: written, settings: settings, options: ReviewOptions())
        review.reviewSilentReceivers()
        return located(review.findings.filter { $0.severity >= .warning })
    }

    /// Findings with their locations, in the order of the file.
    package func located(_ findings: [ReviewFinding]) -> [ReviewFinding] {
        findings.map { $0.located(in: written.locations) }.enumerated()
            .sorted { a, b in
                guard a.element.location != b.element.location else { return a.offset < b.offset }
                guard let x = a.element.location, let y = b.element.location else {
                    return a.element.location == nil
                }
                return x < y
            }
            .map(\.element)
    }

    /// The AMServer-only keys in the files, which Alertmanager would reject. In the order of reading.
    package var ownKeys: [OwnKey] { written.ownKeys }

    /// The parts of the configuration that need a flag that Alertmanager lacks: the files of `--config.dir`,
    /// then the values that `--config.expand-env` has changed.
    package var ownInputs: [OwnInput] {
        let files = written.sources.added.map { SourceLocation(file: $0.path, line: 1, column: 1) }
        let values = Set(locations.document.nodes.filter(\.isExpanded).map { SourceLocation($0) }).sorted()
        return files.map { OwnInput(kind: .file, location: $0) }
            + values.map { OwnInput(kind: .variable, location: $0) }
    }

    /// The templates that contain a `{`, with their paths, inherited ones and defaults included.
    package var templateTexts: [ConfiguredTemplate] { written.templates.value }

    /// Where the values of the configuration are in its file.
    package var locations: SourceLocations { written.locations }

    /// All routes with their paths, each before its children.
    package var routesWithPaths: [(path: ConfigPath, route: Route)] {
        var all: [(path: ConfigPath, route: Route)] = []
        Self.collect(settings.route, ConfigPath().key("route"), &all)
        return all
    }

    private static func collect(
        _ route: Route, _ path: ConfigPath, _ all: inout [(path: ConfigPath, route: Route)]
    ) {
        all.append((path, route))
        for (index, child) in route.children.enumerated() {
            collect(child, path.key("routes").index(index), &all)
        }
    }
}

/// A *review* checks a valid configuration for probable mistakes, like a linter, and each result is a
/// *finding*. Each group of checks has its own file.
struct ConfigReview {
    @Indirect private(set) var written: WrittenConfiguration
    @Indirect private(set) var settings: Settings
    let options: ReviewOptions
    private(set) var findings: [ReviewFinding] = []

    init(written: WrittenConfiguration, settings: Settings, options: ReviewOptions) {
        self.written = written
        self.settings = settings
        self.options = options
    }

    mutating func add(
        _ severity: ReviewFinding.Severity, _ code: String, at path: ConfigPath, _ message: String,
        suggestion: String = ""
    ) {
        findings.append(ReviewFinding(severity, code, at: path, message, suggestion: suggestion))
    }

    mutating func add(_ more: [ReviewFinding]) { findings += more }

    fileprivate mutating func reviewProblems() {
        reviewPlaceholders()
        reviewRoutesBeforeObjects()
        reviewEntriesOnServer()
        reviewHostNames()
    }

    /// Formats a path with its line number, for a message that refers to a second place in the file.
    func describeWithLine(_ path: ConfigPath) -> String {
        written.locations.nearest(to: path).map { "\(path) (\($0.shortText))" } ?? "\(path)"
    }
}
