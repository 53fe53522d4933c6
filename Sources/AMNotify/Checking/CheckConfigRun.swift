package import AMBytes
package import AMConfig
package import AMModel
package import AMText

/// One run of `check-config`, in `amserver` or `amtool`: checks the files, writes the report, and chooses the
/// exit code.
/// Source: cli/check_config.go.
package struct CheckConfigRun {
    /// The parts of the system that the command uses.
    package struct Environment {
        let files: FileAccess
        let zones: ZoneDatabase
        /// The current year.
        let year: Int
        /// Parses an IP address of the access file.
        let address: @Sendable (String) -> IPAddress?
        /// Returns whether a path is a directory, or nil if it does not exist.
        let isFolder: (String) -> Bool?
        /// All of standard input, or nil if it cannot be read to its end.
        let standardInput: () -> [UInt8]?

        package init(
            files: FileAccess, zones: ZoneDatabase, year: Int,
            address: @escaping @Sendable (String) -> IPAddress?, isFolder: @escaping (String) -> Bool?,
            standardInput: @escaping () -> [UInt8]?
        ) {
            self.files = files
            self.zones = zones
            self.year = year
            self.address = address
            self.isFolder = isFolder
            self.standardInput = standardInput
        }
    }

    package struct Failure: Error, Equatable {
        /// The message for standard error, or empty if the report says it all.
        package let text: String
        package var exitCode: Int32 = 1

        package static let noInput: Failure = Failure(text: "Failed to read from standard input")
    }

    private let options: CheckConfigOptions
    private let additions: ConfigAdditions
    private let dialect: MatcherDialect
    private let environment: Environment

    package init(
        _ options: CheckConfigOptions, adding additions: ConfigAdditions, dialect: MatcherDialect,
        in environment: Environment
    ) {
        self.options = options
        self.additions = additions
        self.dialect = dialect
        self.environment = environment
    }

    private var explains: Bool { options.explains || options.isStrict }

    /// Checks the files and the access file, or standard input if none is named.
    /// - Parameters:
    ///   - log: Gets the lines that a server would log while it reads a file.
    ///   - write: Gets the report, in which control characters are already visible.
    package func report(
        on paths: [String], log: (LogLine) -> Void = { _ in }, write: ([UInt8]) -> Void
    ) throws(Failure) {
        let checked: [CheckedConfig] = try check(paths)
        for file in checked {
            file.warnings.forEach(log)
            if options.writesJSON { continue }
            var text: String = file.report
            if explains { text += file.explanation }
            if options.showsIncompatibilities { text += file.incompatibilities }
            write(Array(VisibleText.shown(text).utf8))
        }
        if options.writesJSON { write(VisibleText.json(CheckedConfig.json(checked))) }
        let failed: Int = checked.count(where: \.isFailed)
        if failed > 0 { throw Failure(text: "failed to validate \(failed) file(s)") }
        if options.isStrict, checked.contains(where: isDoubtful) { throw Failure(text: "", exitCode: 2) }
    }

    private func check(_ paths: [String]) throws(Failure) -> [CheckedConfig] {
        for path in paths {
            switch environment.isFolder(path) {
            case nil: throw Failure(text: "path '\(path)' does not exist")
            case true?: throw Failure(text: "'\(path)' is a directory")
            case false?: break
            }
        }
        var review = ReviewOptions(
            retention: options.retention, year: environment.year, looksForFiles: options.looksForFiles)
        review.linkBase = [options.ackURL, options.externalURL].first { !$0.isEmpty }
        var wanted = ConfigCheck.Options(
            environment: DecodingEnvironment(dialect: dialect, zones: environment.zones),
            explains: explains, review: review)
        wanted.findsOwnNames = options.showsIncompatibilities
        let check = ConfigCheck(wanted, adding: additions, files: environment.files)
        var checked: [CheckedConfig] = paths.map { check.check(path: $0) }
        if !options.accessFile.isEmpty {
            let file = AccessFile(dialect: dialect, address: environment.address)
            checked.append(
                CheckedConfig(
                    path: options.accessFile, as: file, files: environment.files, explains: explains))
        }
        guard checked.isEmpty else { return checked }
        guard let bytes = environment.standardInput() else { throw .noInput }
        return [check.check(bytes, path: "/dev/stdin")]
    }

    private func isDoubtful(_ file: CheckedConfig) -> Bool {
        file.isDoubtful || options.showsIncompatibilities && file.needsAMServer
    }
}
