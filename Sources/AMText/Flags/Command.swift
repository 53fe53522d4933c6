/// A command of a program, or the program itself, with the flags, arguments and subcommands that may follow
/// its name.
package struct Command<Options> {
    /// A positional argument.
    package struct Argument {
        /// The name that the help shows.
        package let name: String
        package let help: String
        /// Whether it takes all remaining arguments.
        let isRepeatable: Bool
        let isRequired: Bool
        let apply: (inout Options, String) throws -> Void

        package static func one(
            _ name: String, _ path: WritableKeyPath<Options, String>, isRequired: Bool = false, help: String
        ) -> Argument {
            Argument(name: name, help: help, isRepeatable: false, isRequired: isRequired) { options, text in
                options[keyPath: path] = text
            }
        }

        /// Creates an argument that collects all remaining words of the command line.
        package static func all(
            _ name: String, _ path: WritableKeyPath<Options, [String]>, isRequired: Bool = false, help: String
        ) -> Argument {
            Argument(name: name, help: help, isRepeatable: true, isRequired: isRequired) { options, text in
                options[keyPath: path].append(text)
            }
        }

        /// The argument as the help shows it.
        var usage: String {
            let shown = "<\(name)>" + (isRepeatable ? "..." : "")
            return isRequired ? shown : "[\(shown)]"
        }
    }

    package let name: String
    /// The help text. Lists of commands show only its `purpose`.
    package let help: String
    /// Its own flags, which its subcommands accept as well.
    package var flags: [Flag<Options>] = []
    /// The positional arguments, in order; one that takes all remaining ones comes last.
    package var arguments: [Argument] = []
    package var commands: [Command] = []
    /// Whether this command runs when its parent is given without a subcommand.
    package var isDefault = false
    /// Whether it can run without one of its subcommands.
    package var runsAlone = true

    /// Creates a command without subcommands.
    package init(_ name: String, help: String = "") {
        self.name = name
        self.help = help
    }

    /// The help up to the end of its first sentence, or to a colon in it.
    var purpose: String {
        let words: [Substring] = help.prefix { $0 != "\n" }.split(separator: " ")
        guard let last = words.firstIndex(where: { $0.last == "." || $0.last == ":" }) else {
            return words.joined(separator: " ")
        }
        return String(words[...last].joined(separator: " ").dropLast()) + "."
    }

    func command(_ name: String) -> Command? { commands.first { $0.name == name } }
    /// The subcommand that runs if none is named.
    var defaultCommand: Command? { commands.first { $0.isDefault } }
}
