import AMBytes
import AMConfig
import AMCore
import AMNotify
import AMSystem
import AMText

/// `amserver check-config`: its options, and the check itself. It starts no server.
struct CheckConfigCommand {
    struct Options {
        var files: [String] = []
        var additions = ConfigAdditions.ofProcess
        var explains = false
        var isStrict = false
        var showsIncompatibilities = false
        var writesJSON = false
        var looksForFiles = true
        var features = ""
        var retention = GoDuration.zero
        var accessFile = ""
        var externalURL = ""
        var ackURL = ""
    }

    /// The output of a command and its exit code.
    struct CommandResult: Equatable {
        var out: [UInt8] = []
        /// The message for standard error, or empty if there is none.
        var problem = ""
        var code: Int32 = 0
    }

    /// The parts of the system that the command uses.
    struct Environment {
        var files: FileAccess
        var zones: ZoneDatabase
        /// The current year.
        var year: Int
        /// Returns whether a path is a directory, or nil if it does not exist.
        var isFolder: (String) -> Bool?
        /// All of standard input, or nil if it cannot be read to its end.
        var standardInput: () -> [UInt8]?
    }

    /// The path that reports show for standard input.
    private static let standardInputPath = "/dev/stdin"

    let options: Options
    let environment: Environment

    static func flagSet(program: String) -> FlagSet<Options> {
        var command = Command<Options>(
            "\(program) check-config",
            help: """
                Checks configuration files, or standard input if none is named, and reports as amtool \
                does; with --explain it adds warnings and advice.
                """)
        command.flags = [
            .toggle(
                "explain", \.explains, help: "Report likely mistakes, and when each route notifies."),
            .toggle(
                "strict", \.isStrict, help: "Like --explain, but exit with 2 if there is a warning."),
            .toggle(
                "compat", \.showsIncompatibilities,
                help: "List what works only in AMServer: settings, template names, files and variables."),
            .toggle("json", \.writesJSON, help: "Write one JSON object about all files."),
            .toggle(
                "look-for-files", \.looksForFiles, default: true,
                help: "Report missing files that the configuration refers to."),
            .string(
                "enable-feature", \.features, default: "",
                help: "Features of the server that affect matchers: classic-mode, utf8-strict-mode."),
            .value(
                "data.retention", \.retention, default: "120h",
                help: "The server's retention, for the check of repeat intervals."
            ) { text in
                do throws(TimeError) {
                    return try GoDuration.parseFlag(text)
                } catch {
                    throw FlagError(error.text)
                }
            },
            .string("web.access-file", \.accessFile, help: "The server's access file, to be checked too.")
                .placeholder("FILE"),
            .string(
                "web.external-url", \.externalURL,
                help: "The server's URL, to check that Twilio can reach it."
            ).placeholder("URL"),
            .string(
                "web.ack-url", \.ackURL, help: "The server's URL for links; by default --web.external-url."
            )
            .placeholder("URL"),
        ]
        command.flags += ConfigAdditions.flags(\.additions)
        command.arguments = [.all("check-files", \.files, help: "The files to check.")]
        return FlagSet(command, version: Version.text, initial: Options())
    }

    /// Checks all files and reports the result.
    func run() -> CommandResult {
        let features: FeatureFlags
        do throws(StartFailure) {
            features = try FeatureFlags(options.features)
        } catch {
            return CommandResult(problem: "error parsing the feature flag list: \(error.text)", code: 1)
        }
        for path in options.files {
            switch environment.isFolder(path) {
            case nil: return CommandResult(problem: "path '\(path)' does not exist", code: 1)
            case true?: return CommandResult(problem: "'\(path)' is a directory", code: 1)
            case false?: break
            }
        }
        let explains = options.explains || options.isStrict
        var review = ReviewOptions(
            retention: options.retention, year: environment.year, looksForFiles: options.looksForFiles)
        review.linkBase = [options.ackURL, options.externalURL].first { !$0.isEmpty }
        var wanted = ConfigCheck.Options(
            environment: DecodingEnvironment(dialect: features.dialect, zones: environment.zones),
            explains: explains, review: review)
        wanted.findsOwnNames = options.showsIncompatibilities
        let check = ConfigCheck(wanted, adding: options.additions, files: environment.files)
        var checked = options.files.map { check.check(path: $0) }
        if !options.accessFile.isEmpty {
            let file = AccessFile(dialect: features.dialect) { IPAddress(literal: $0) }
            checked.append(
                CheckedConfig(
                    path: options.accessFile, as: file, files: environment.files, explains: explains))
        }
        guard checked.isEmpty else { return result(for: checked) }
        guard let bytes = environment.standardInput() else {
            return CommandResult(problem: "Failed to read from standard input", code: 1)
        }
        return result(for: [check.check(bytes, path: Self.standardInputPath)])
    }

    private func result(for checked: [CheckedConfig]) -> CommandResult {
        var result = CommandResult()
        if options.writesJSON {
            result.out = VisibleText.json(CheckedConfig.json(checked))
        } else {
            for file in checked {
                var text = file.report
                if options.explains || options.isStrict { text += file.explanation }
                if options.showsIncompatibilities { text += file.incompatibilities }
                result.out += Array(VisibleText.shown(text).utf8)
            }
        }
        if let problem = CheckedConfig.result(on: checked) {
            result.problem = problem
            result.code = 1
        } else if options.isStrict, checked.contains(where: isDoubtful) {
            result.code = 2
        }
        return result
    }

    private func isDoubtful(_ file: CheckedConfig) -> Bool {
        file.isDoubtful || options.showsIncompatibilities && file.needsAMServer
    }
}
