/// Parses command lines like Go's kingpin: flags and arguments in any order, nested commands, and `@FILE` for
/// arguments from the lines of a file.
package struct FlagSet<Options> {
    /// What the program should do.
    package enum Outcome {
        /// Run; `command` has the names of the selected commands, outermost first, and `given` the long names
        /// of the flags on the command line, even those with their default value.
        case run(Options, command: [String], given: Set<String>)
        /// Print a string and exit.
        case print(String)
    }

    /// The program with its global flags and its commands.
    package let program: Command<Options>
    /// What `--version` prints.
    package let version: String
    private let initial: Options

    /// Creates a parser.
    /// `initial` holds the values of the options whose flags have no default.
    package init(_ program: Command<Options>, version: String, initial: Options) {
        self.program = program
        self.version = version
        self.initial = initial
    }

    /// Parses the arguments after the program's name.
    /// - Parameters:
    ///   - width: The width of the help, in columns.
    ///   - fallback: Returns the value that replaces the default of a flag that is not given, for programs
    ///     with a settings file.
    ///   - readFile: Returns the bytes of a file, or why it cannot be read.
    /// - Throws: `FlagError` with the text that follows `PROGRAM: error: `.
    package func parse(
        _ arguments: [String], width: Int = 80, fallback: (String) -> String? = { _ in nil },
        readFile: @escaping (String) -> Result<[UInt8], FlagError>
    ) throws(FlagError) -> Outcome {
        var reading = FlagReading(program, FlagTokens(arguments, readFile: readFile))
        do throws(FlagError) {
            try reading.readAll()
        } catch {
            // Flags such as `--version` take effect even if a later argument is invalid.
            if let text = special(reading, arguments, width) { return .print(text) }
            throw error
        }
        if let text = special(reading, arguments, width) { return .print(text) }
        if reading.asksForHelp { return .print(usage(reading.path, width: width)) }
        if reading.lacksCommand {
            _ = try values(reading, fallback)
            return .print(usage(reading.path, width: width))
        }
        try reading.selectDefaultCommands()
        return .run(
            try values(reading, fallback), command: reading.path.dropFirst().map(\.name),
            given: Set(reading.flags.map(\.flag.name)))
    }

    /// The output of the first flag such as `--version`, or nil if there is none. `--help` is handled later,
    /// after all arguments are read.
    private func special(_ reading: FlagReading<Options>, _ arguments: [String], _ width: Int) -> String? {
        switch reading.special {
        case nil: nil
        case .version: version + "\n"
        case .helpLong: longUsage(width: width)
        case .helpMan: manual()
        case .completionBash: completions(arguments)
        case .completionScriptBash: bashScript()
        case .completionScriptZsh: zshScript()
        case .completionScriptFish: fishScript()
        }
    }

    /// Builds the options: applies the defaults of the flags that were not given, and then the values from
    /// the command line.
    private func values(
        _ reading: FlagReading<Options>, _ fallback: (String) -> String?
    ) throws(FlagError) -> Options {
        var options = initial
        var given = Set(reading.flags.map(\.flag.name))
        let flags = reading.path.flatMap(\.flags)
        for flag in flags where !given.contains(flag.name) {
            let text = fallback(flag.name)
            for text in text.map({ [$0] }) ?? flag.defaults {
                try Self.set(flag.apply, flag.isToggle ? Self.normalizedBool(text) : text, &options)
            }
            if text != nil { given.insert(flag.name) }
        }
        let missing = flags.filter { $0.isRequired && !given.contains($0.name) }.map { "'--\($0.name)'" }
        if !missing.isEmpty {
            throw FlagError("required flag(s) \(missing.sorted().joined(separator: ", ")) not provided")
        }
        for argument in reading.missingArguments {
            throw FlagError("required argument '\(argument.name)' not provided")
        }
        var seen: Set<String> = []
        for (flag, text) in reading.flags {
            if !seen.insert(flag.name).inserted && !flag.isRepeatable {
                throw FlagError("flag '\(flag.name)' cannot be repeated")
            }
            try Self.set(flag.apply, text, &options)
        }
        for (argument, text) in reading.arguments { try Self.set(argument.apply, text, &options) }
        return options
    }

    /// Parses a boolean and returns `true` or `false`.
    /// Source: Go strconv.ParseBool.
    private static func normalizedBool(_ text: String) throws(FlagError) -> String {
        switch text {
        case "1", "t", "T", "true", "TRUE", "True": return "true"
        case "0", "f", "F", "false", "FALSE", "False": return "false"
        default: throw FlagError("strconv.ParseBool: parsing \(Quote.quote(text)): invalid syntax")
        }
    }

    private static func set(
        _ apply: (inout Options, String) throws -> Void, _ text: String, _ options: inout Options
    ) throws(FlagError) {
        do {
            try apply(&options, text)
        } catch let error as FlagError {
            throw error
        } catch {
            throw FlagError(String(describing: error))
        }
    }
}
