import AMClient
import AMCore
import AMText

/// The program, from the command line to the exit code.
enum Program {
    /// Runs a command to completion, and returns the exit code.
    static func run(_ arguments: [String], in environment: ToolEnvironment) async -> Int32 {
        let code: Int32 = await runCommand(arguments, in: environment)
        guard let failure = environment.outputFailure() else { return code }
        environment.errors(Array(failure.shown.utf8))
        return max(code, failure.code)
    }

    private static func runCommand(_ arguments: [String], in environment: ToolEnvironment) async -> Int32 {
        do throws(ToolError) {
            let settings = try SettingsFile.load(environment)
            let program: ToolCommand = .program
            let flags: FlagSet<ToolOptions> = FlagSet(
                program.syntax, version: ProgramVersion.text(of: "amtool"), initial: ToolOptions())
            let outcome: FlagSet<ToolOptions>.Outcome
            do throws(FlagError) {
                outcome = try flags.parse(
                    arguments, width: environment.width(), fallback: { settings.values[$0] },
                    readFile: { argumentFile($0, environment) })
            } catch {
                // Alertmanager writes a blank line after errors of the command line, except those of `help`.
                let isHelp = arguments.first { !$0.hasPrefix("-") } == "help"
                throw ToolError(error.text, hasBlankLine: !isHelp)
            }
            switch outcome {
            case .print(let text): environment.out(Array(text.utf8))
            case .run(var options, let command, let given):
                for warning in settings.warnings(knowing: { program.flagNames }) {
                    environment.errors(Array(VisibleText.shown("Warning: \(warning)\n").utf8))
                }
                if options.url.isEmpty { options.url = settings.url ?? "" }
                if options.url.isEmpty { options.url = environment.environment["ALERTMANAGER_URL"] ?? "" }
                options.givenFlags = given
                let tool: Tool = try Tool(options, environment)
                // Alertmanager's sample settings have a receiver, which there filters only `alert query`.
                if !given.contains("receiver"), !options.receiver.isEmpty, command != ["alert", "query"] {
                    tool.note(
                        "Note: the settings file limits this to the receiver \(Quote.quote(options.receiver))."
                    )
                }
                try await tool.run(program.action(at: command[...]))
            }
            return 0
        } catch {
            environment.errors(Array(VisibleText.shown(error.shown).utf8))
            return error.code
        }
    }

    private static func argumentFile(
        _ path: String, _ environment: ToolEnvironment
    ) -> Result<[UInt8], FlagError> {
        environment.readWhole(path).map(FileText.unmarked).mapError { FlagError($0.text) }
    }
}
