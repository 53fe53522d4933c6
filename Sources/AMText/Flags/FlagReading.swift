/// The state of parsing a command line.
struct FlagReading<Options> {
    /// The built-in flags that make the program print something and exit.
    enum Special: String {
        case version
        case helpLong = "help-long"
        case helpMan = "help-man"
        case completionBash = "completion-bash"
        case completionScriptBash = "completion-script-bash"
        case completionScriptZsh = "completion-script-zsh"
        case completionScriptFish = "completion-script-fish"
    }

    /// The program and the selected commands, outermost first.
    private(set) var path: [Command<Options>]
    private(set) var flags: [(flag: Flag<Options>, text: String)] = []
    private(set) var arguments: [(argument: Command<Options>.Argument, text: String)] = []
    private(set) var special: Special?
    private(set) var asksForHelp = false
    /// Whether help was requested with the `help` command, after which only command names may follow.
    private var isHelpCommand = false
    private var tokens: FlagTokens

    init(_ program: Command<Options>, _ tokens: FlagTokens) {
        path = [program]
        self.tokens = tokens
    }

    /// Whether no command was selected although the program needs one.
    var lacksCommand: Bool { path.count == 1 && !current.runsAlone && current.defaultCommand == nil }

    private var current: Command<Options> { path[path.count - 1] }

    mutating func readAll() throws(FlagError) {
        while let token = try tokens.next() {
            switch token {
            case .long(let name): try long(name)
            case .short(let letter): try short(letter)
            case .argument(let text): try argument(text)
            }
            // The words after `--completion-bash` are a partial command line to complete, so they are not
            // parsed.
            if special == .completionBash { return }
        }
    }

    private mutating func long(_ name: String) throws(FlagError) {
        if ["help", "no-help"].contains(name) {
            asksForHelp = true
            return try rejectValue()
        }
        let plain = name.hasPrefix("no-") ? String(name.dropFirst(3)) : name
        if let found = Special(rawValue: plain) {
            special = special ?? found
            return try rejectValue()
        }
        if let flag = find({ $0.name == name }) {
            if flag.isToggle {
                flags.append((flag, "true"))
                return try rejectValue()
            }
            guard let text = try tokens.value() else {
                throw FlagError("expected argument for flag '--\(name)'")
            }
            return flags.append((flag, text))
        }
        guard name != plain, let flag = find({ $0.isToggle && $0.name == plain }) else {
            throw FlagError("unknown long flag '--\(name)'" + suggestion(for: name))
        }
        flags.append((flag, "false"))
        try rejectValue()
    }

    /// Rejects a value for a flag that takes none.
    private mutating func rejectValue() throws(FlagError) {
        if let text = tokens.attached() { throw FlagError("unexpected \(text)") }
    }

    private mutating func short(_ letter: Character) throws(FlagError) {
        if letter == "h" && find({ $0.short == letter }) == nil {
            asksForHelp = true
            return tokens.continueWord()
        }
        guard let flag = find({ $0.short == letter }) else {
            throw FlagError("unknown short flag '-\(letter)'")
        }
        if flag.isToggle {
            flags.append((flag, "true"))
            return tokens.continueWord()
        }
        guard let text = try tokens.value() else {
            throw FlagError("expected argument for flag '-\(letter)'")
        }
        flags.append((flag, text))
    }

    /// Returns a "did you mean" hint if `name` looks like a misspelled flag, or an empty string.
    private func suggestion(for name: String) -> String {
        let all = path.flatMap(\.flags).map { (EditDistance.between($0.name, name), $0.name) }
        guard let (distance, nearest) = all.min(by: <), distance <= min(2, name.utf8.count / 5) else {
            return ""
        }
        return " (did you mean '--\(nearest)'?)"
    }

    /// Finds a flag in the selected commands or their default subcommands. If a default subcommand has it,
    /// selects that subcommand.
    private mutating func find(_ predicate: (Flag<Options>) -> Bool) -> Flag<Options>? {
        for command in path.reversed() {
            if let flag = command.flags.first(where: predicate) { return flag }
        }
        var deeper: [Command<Options>] = []
        var next = current.defaultCommand
        while let command = next {
            deeper.append(command)
            if let flag = command.flags.first(where: predicate) {
                path += deeper
                return flag
            }
            next = command.defaultCommand
        }
        return nil
    }

    private mutating func argument(_ text: String) throws(FlagError) {
        if asksForHelp {
            if let command = current.command(text) { return path.append(command) }
            guard isHelpCommand, !current.commands.isEmpty else { return }
            throw FlagError("expected command but got \(Quote.quote(text))")
        }
        if text == "help" && path.count == 1 && !current.commands.isEmpty {
            asksForHelp = true
            isHelpCommand = true
            return
        }
        while true {
            if let command = current.command(text) { return path.append(command) }
            guard let command = current.defaultCommand else { break }
            path.append(command)
        }
        let taken = arguments.filter { !$0.argument.isRepeatable }.count
        let open = current.arguments.dropFirst(taken).first
        guard let open else {
            if current.commands.isEmpty || current.runsAlone { throw FlagError("unexpected \(text)") }
            throw FlagError("expected command but got \(Quote.quote(text))")
        }
        arguments.append((open, text))
    }

    /// Selects the commands that run by default.
    mutating func selectDefaultCommands() throws(FlagError) {
        while let command = current.defaultCommand { path.append(command) }
        if !current.commands.isEmpty && !current.runsAlone {
            throw FlagError(
                "must select a subcommand of '\(path.dropFirst().map(\.name).joined(separator: " "))'")
        }
    }

    /// The mandatory arguments that were not given.
    var missingArguments: [Command<Options>.Argument] {
        let given = Set(arguments.map(\.argument.name))
        return current.arguments.filter { $0.isRequired && !given.contains($0.name) }
    }
}
