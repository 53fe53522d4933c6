import AMConfig
import AMNotify
import AMText

// `amtool check-config`.
extension Tool {
    /// Source: cli/check_config.go.
    func checkConfig() throws(ToolError) {
        for path in options.arguments { try checkFile(path) }
        let year = CivilTime(system.now()).date.year
        let check = ConfigCheck(
            ConfigCheck.Options(
                environment: decoding, explains: options.explainsConfig, review: ReviewOptions(year: year)),
            adding: additions, files: system.files)
        var checked: [CheckedConfig] = []
        if options.arguments.isEmpty {
            guard system.hasInput(),
                case .success(let bytes) = system.readWhole(ToolEnvironment.standardInputPath)
            else { throw ToolError("Failed to read from standard input", hasBlankLine: false) }
            checked.append(check.check(bytes, path: ToolEnvironment.standardInputPath))
        } else {
            checked = options.arguments.map { check.check(path: $0) }
        }
        for file in checked {
            for line in file.warnings { log(line) }
            write(file.report + (options.explainsConfig ? file.explanation : ""))
        }
        if let error = CheckedConfig.result(on: checked) { throw ToolError(error) }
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
