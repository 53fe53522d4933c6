import AMConfig
import AMCore
import AMNotify
import AMText

/// `amserver check-config`: the command line of `CheckConfigRun`. It starts no server.
struct CheckConfigCommand {
    struct Options {
        var files: [String] = []
        var additions = ConfigAdditions.ofProcess
        var features = ""
        var check = CheckConfigOptions()
    }

    /// The output of a command and its exit code.
    struct CommandResult: Equatable {
        var out: [UInt8] = []
        /// The message for standard error, or empty if there is none.
        var problem = ""
        var code: Int32 = 0
        /// Messages for standard error that do not affect the exit code.
        var warnings: [String] = []
        /// Whether an empty line follows `problem`.
        var hasBlankLine: Bool = true
    }

    let options: Options
    let environment: CheckConfigRun.Environment

    static func flagSet(program: String) -> FlagSet<Options> {
        var command = Command<Options>(
            "\(program) check-config",
            help: """
                Checks configuration files, or standard input if none is named, and reports as amtool \
                does; with --explain it adds warnings and advice.
                """)
        command.flags = CheckConfigOptions.reportFlags(\.check)
        command.flags.append(
            .string(
                "enable-feature", \.features, default: "",
                help: "Features of the server that affect matchers: classic-mode, utf8-strict-mode."))
        command.flags += CheckConfigOptions.serverFlags(\.check)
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
        var result = CommandResult()
        do throws(CheckConfigRun.Failure) {
            try CheckConfigRun(
                options.check, adding: options.additions, dialect: features.dialect, in: environment
            )
            .report(on: options.files, warn: { result.warnings.append($0) }, write: { result.out += $0 })
        } catch {
            (result.problem, result.code) = (error.text, error.exitCode)
            result.hasBlankLine = error.hasBlankLine
        }
        return result
    }
}
