import AMConfig
import AMText

/// Command lines, settings files and patterns of file names.
enum Commands {
    private struct Options {
        var url = ""
        var names: [String] = []
        var isOn = false
    }

    private static var flags: FlagSet<Options> {
        var command = Command<Options>("tool", help: "A tool.")
        command.runsAlone = false
        command.flags = [
            .string("url", \.url, default: "http://127.0.0.1", help: "A URL.").short("u"),
            .toggle("on", \.isOn, help: "A switch."),
        ]
        var list = Command<Options>("list", help: "A list.")
        list.arguments = [.all("name", \.names, help: "Names.")]
        command.commands = [list]
        return FlagSet(command, version: "1", initial: Options())
    }

    /// - Parameter input: One argument a line. `@FILE` reads the same lines in reverse.
    static func line(_ input: [UInt8]) {
        let arguments = input.split(separator: 0x0A, omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
        let file = Array(arguments.reversed().joined(separator: "\n").utf8)
        if case .run(let options, let command, _)? = try? flags.parse(
            arguments, readFile: { $0.hasPrefix("-") ? .failure(FlagError("no file")) : .success(file) })
        {
            must(command == ["list"], "only existing commands run")
            must(options.names.count <= arguments.count * arguments.count, "arguments do not multiply")
        }
    }

    /// - Parameter input: A settings file of amtool. Its first two lines also serve as a pattern and a file
    ///   name.
    static func settings(_ input: [UInt8]) {
        _ = try? FlatFile.read(input)
        _ = try? SourceNode.read(input)
        let lines = input.split(separator: 0x0A, maxSplits: 2).map { String(decoding: $0, as: UTF8.self) }
        if lines.count > 1 { _ = try? GlobPattern(lines[0]).matches(lines[1]) }
    }
}
