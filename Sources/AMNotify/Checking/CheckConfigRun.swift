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
        let now: Timestamp
        /// Parses an IP address of the access file.
        let address: @Sendable (String) -> IPAddress?
        /// Returns whether a path is a directory, or nil if it does not exist.
        let isDirectory: (String) -> Bool?
        /// All of standard input, or nil if it cannot be read to its end.
        let standardInput: () -> [UInt8]?
        /// Whether there is a standard input other than the file at this path, and whether it is a regular file
        /// that has content and is at its beginning. Reads nothing.
        let standardInputStatus: (String) -> (isPresent: Bool, isUnreadFile: Bool)
        /// Whether standard error is a terminal.
        let isTerminal: Bool

        package init(
            files: FileAccess, zones: ZoneDatabase, now: Timestamp,
            address: @escaping @Sendable (String) -> IPAddress?, isDirectory: @escaping (String) -> Bool?,
            standardInput: @escaping () -> [UInt8]?,
            standardInputStatus: @escaping (String) -> (isPresent: Bool, isUnreadFile: Bool),
            isTerminal: Bool
        ) {
            self.files = files
            self.zones = zones
            self.now = now
            self.address = address
            self.isDirectory = isDirectory
            self.standardInput = standardInput
            self.standardInputStatus = standardInputStatus
            self.isTerminal = isTerminal
        }
    }

    package struct Failure: Error, Equatable {
        /// The message for standard error.
        package let text: String
        package var exitCode: Int32 = 1
        /// An empty line follows Alertmanager's errors, but not a line that must be the last, such as the verdict
        /// of `--strict`, which ends a CI log.
        package var hasBlankLine: Bool = true

        package static let noInput: Failure = Failure(text: "Failed to read from standard input")
    }

    private static let standardInputPath: String = "/dev/stdin"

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

    /// Checks the files, or standard input if none is named, and the access file.
    /// - Parameters:
    ///   - log: Gets the lines that a server would log while it reads a file.
    ///   - warn: Gets a message for standard error that does not affect the exit code.
    ///   - write: Gets the report, in which control characters are already visible.
    package func report(
        on paths: [String], log: (LogLine) -> Void = { _ in }, warn: (String) -> Void,
        write: ([UInt8]) -> Void
    ) throws(Failure) {
        let checked: [CheckedConfig] = try check(paths, warn: warn)
        for file in checked {
            file.warnings.forEach(log)
            for text in file.encodingWarnings where !explains { warn(VisibleText.shown(text)) }
            if options.writesJSON { continue }
            var text: String = file.report
            if explains { text += file.explanation }
            if options.showsIncompatibilities { text += file.incompatibilities }
            write(Array(VisibleText.shown(text).utf8))
        }
        if options.writesJSON { write(VisibleText.json(CheckedConfig.json(checked))) }
        let failed: Int = checked.count(where: \.isFailed)
        if failed > 0 { throw failure(ofFiles: failed) }
        let doubtful: [String] = checked.filter(isDoubtful).map(\.path)
        guard options.isStrict, !doubtful.isEmpty else { return }
        let what: String = options.showsIncompatibilities ? "warnings or incompatibilities" : "warnings"
        let files: String = VisibleText.shown(doubtful.joined(separator: ", "))
        throw Failure(
            text: "--strict failed: \(what) in \(doubtful.count) file(s): \(files)", exitCode: 2,
            hasBlankLine: false)
    }

    /// Only a terminal gets the hint, so that a script reads what Alertmanager writes.
    private func failure(ofFiles count: Int) -> Failure {
        let text: String = "failed to validate \(count) file(s)"
        guard environment.isTerminal, !explains, !options.writesJSON else { return Failure(text: text) }
        return Failure(
            text: text + "\nAdd --explain to see where the mistake is, often with advice.",
            hasBlankLine: false)
    }

    private func check(_ paths: [String], warn: (String) -> Void) throws(Failure) -> [CheckedConfig] {
        for path in paths {
            switch environment.isDirectory(path) {
            case nil: throw Failure(text: "path '\(path)' does not exist")
            case true?: throw Failure(text: "'\(path)' is a directory")
            case false?: break
            }
        }
        var review = ReviewOptions(
            retention: options.retention, year: CivilTime(environment.now).date.year,
            looksForFiles: options.looksForFiles)
        review.now = environment.now
        review.linkBase = [options.ackURL, options.externalURL].first { !$0.isEmpty }
        var wanted = ConfigCheck.Options(
            environment: DecodingEnvironment(dialect: dialect, zones: environment.zones),
            explains: explains, review: review)
        wanted.findsOwnNames = options.showsIncompatibilities
        do throws(ConfigError) {
            wanted.directories = try DirectoryMap(options.mappedDirectories)
            try wanted.directories.requireDirectories(isDirectory: environment.isDirectory)
        } catch {
            throw Failure(text: error.text)
        }
        let check = ConfigCheck(wanted, adding: additions, files: environment.files)
        var checked: [CheckedConfig] = paths.map { path in
            // A socket or another user's pipe cannot be opened by that name.
            guard path == Self.standardInputPath,
                let bytes = (try? environment.files.read(path)) ?? environment.standardInput()
            else { return check.check(path: path) }
            return check.check(bytes, path: path)
        }
        if paths.isEmpty, readsStandardInput(warn: warn) {
            guard let bytes = environment.standardInput() else { throw .noInput }
            checked.append(check.check(bytes, path: Self.standardInputPath))
        }
        if !options.accessFile.isEmpty {
            let file = AccessFile(dialect: dialect, address: environment.address)
            checked.append(
                CheckedConfig(
                    path: options.accessFile, as: file, files: environment.files, explains: explains))
        }
        return checked
    }

    /// Whether standard input is the configuration, given that none is named.
    ///
    /// The access file can be checked alone. Then a pipe may be one that a CI runner never closes, and a file
    /// that is partly read may be the calling script, or the list over which it loops.
    private func readsStandardInput(warn: (String) -> Void) -> Bool {
        if options.accessFile.isEmpty { return true }
        let (isPresent, isUnreadFile) = environment.standardInputStatus(options.accessFile)
        if isPresent, !isUnreadFile {
            warn("no configuration was checked; name \(Self.standardInputPath) to check standard input")
        }
        return isUnreadFile
    }

    private func isDoubtful(_ file: CheckedConfig) -> Bool {
        file.isDoubtful || options.showsIncompatibilities && file.needsAMServer
    }
}
