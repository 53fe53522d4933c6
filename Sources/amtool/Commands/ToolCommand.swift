import AMText

typealias ToolFlag = Flag<ToolOptions>

/// A command of amtool: its syntax, and either its action or its subcommands.
struct ToolCommand {
    typealias Argument = Command<ToolOptions>.Argument
    /// A method of `Tool`, such as `Tool.ping`.
    typealias Action = (Tool) -> () async throws(ToolError) -> Void

    private enum Body {
        case action(Action)
        case subcommands([ToolCommand])
    }

    /// What `FlagSet` parses and shows in the help.
    let syntax: Command<ToolOptions>
    private let body: Body

    /// A command that runs `action`.
    /// - Parameter isDefault: Whether it runs if its group is given without a subcommand.
    static func leaf(
        _ name: String, _ help: String, flags: [ToolFlag] = [], arguments: [Argument] = [],
        isDefault: Bool = false, action: @escaping Action
    ) -> ToolCommand {
        var syntax: Command<ToolOptions> = Command(name, help: help)
        syntax.flags = flags
        syntax.arguments = arguments
        syntax.isDefault = isDefault
        return ToolCommand(syntax: syntax, body: .action(action))
    }

    /// A command that needs one of its subcommands, all of which accept its flags.
    static func group(
        _ name: String, _ help: String, flags: [ToolFlag] = [], _ subcommands: [ToolCommand]
    ) -> ToolCommand {
        var syntax: Command<ToolOptions> = Command(name, help: help)
        syntax.flags = flags
        syntax.commands = subcommands.map(\.syntax)
        syntax.runsAlone = false
        return ToolCommand(syntax: syntax, body: .subcommands(subcommands))
    }

    /// The action of the command that the parser selected.
    /// - Parameter path: The names of the selected commands below this one, outermost first.
    func action(at path: ArraySlice<String>) -> Action {
        switch body {
        case .action(let action): return action
        case .subcommands(let subcommands):
            guard let selected = subcommands.first(where: { $0.syntax.name == path.first }) else {
                preconditionFailure("the parser selects a subcommand of each group")
            }
            return selected.action(at: path.dropFirst())
        }
    }

    /// The long names of its flags and of those of all commands below it.
    var flagNames: [String] {
        let own: [String] = syntax.flags.map(\.name)
        guard case .subcommands(let subcommands) = body else { return own }
        return own + subcommands.flatMap(\.flagNames)
    }
}
