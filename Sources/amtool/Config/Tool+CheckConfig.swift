import AMBytes
import AMConfig
import AMNotify
import AMSystem
import AMText

extension ToolCommand {
    static var checkConfig: ToolCommand {
        leaf(
            "check-config", "Check configuration files and their templates.",
            flags: additionFlags + CheckConfigOptions.reportFlags(\.check)
                + CheckConfigOptions.serverFlags(\.check),
            arguments: [all("check-files", "The files. Default: standard input.")],
            action: Tool.checkConfig)
    }
}

// `amtool check-config`.
extension Tool {
    func checkConfig() throws(ToolError) {
        var inputError: ToolError?
        let environment = CheckConfigRun.Environment(
            files: system.files, zones: system.zones(), now: system.now(),
            address: { IPAddress(literal: $0) },
            isDirectory: system.isDirectory,
            standardInput: {
                guard system.hasInput() else { return nil }
                switch system.readWhole(ToolEnvironment.standardInputPath) {
                case .success(let bytes): return bytes
                case .failure(let error):
                    inputError = error
                    return nil
                }
            }, standardInputStatus: system.inputStatus, isTerminal: system.isTerminal(2))
        do throws(CheckConfigRun.Failure) {
            try CheckConfigRun(options.check, adding: additions, dialect: features.dialect, in: environment)
                .report(
                    on: options.arguments, log: log,
                    warn: system.warn, write: system.out)
        } catch {
            if error == .noInput, let inputError { throw inputError }
            let hasBlankLine: Bool = error != .noInput && error.hasBlankLine
            throw ToolError(error.text, hasBlankLine: hasBlankLine, code: error.exitCode)
        }
    }

    /// The values of `--map-dir`. Each local directory must exist below one of the origins.
    func directoryMap(startingAt origins: [String] = ["."]) throws(ToolError) -> DirectoryMap {
        do throws(ConfigError) {
            let map: DirectoryMap = try DirectoryMap(options.check.mappedDirectories)
            try map.requireDirectories(startingAt: origins, isDirectory: system.isDirectory)
            return map
        } catch {
            throw ToolError(error.text, code: 2)
        }
    }

    /// The flags `--config.dir` and `--config.expand-env`, with the environment variables.
    var additions: ConfigAdditions {
        var additions = options.additions
        additions.variable = { [variables = system.environment] in variables[$0] }
        return additions
    }

    var decoding: DecodingEnvironment {
        DecodingEnvironment(dialect: features.dialect, zones: system.zones())
    }
}
