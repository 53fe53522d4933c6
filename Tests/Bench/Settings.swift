/// The command line.
struct Settings {
    struct Server {
        /// The name in the output.
        var name: String
        /// The program, optionally with flags.
        var command: String
    }

    var servers: [Server] = []
    /// An earlier build of the first server, if any.
    var previous: Server?
    /// The names of the scenarios to run. If empty, the default ones run.
    var only: [String] = []
    /// The number of runs of each scenario for each server.
    var repetitions = 3
    /// The parent of the servers' directories.
    var directory = "/var/tmp"
    /// The file for the comparison in Markdown, if any.
    var table: String?
    /// The page of the manual that gets the comparison, if any.
    var page: String?
    /// The size of the scalable scenarios, in percent.
    var scale = 100
    var wantsList = false
    var wantsHelp = false

    static let help = """
        ambench measures servers that have the command line of Alertmanager.

          ambench --server "PROGRAM [FLAGS]" [--server …] [options]

          --server COMMAND   a server; the first one is compared with the second one
          --previous COMMAND an earlier build of the first server; exit with 3 if a row is now worse
          --only NAME        run this scenario (repeatable)
          --list             list the scenarios
          --repeat N         the number of runs of each scenario for each server (default 3)
          --folder DIR       the folder for the servers' data (default /var/tmp)
          --table FILE       write the comparison as Markdown
          --page FILE        replace the comparison in a page of the manual, unless a scenario fails
          --scale PERCENT    fewer alerts, groups and receivers, for a quick try

        Prints the comparison in Markdown. Meanwhile each result goes to standard error as a line of JSON.
        Connects to 127.0.0.1 only.

        """

    init(_ arguments: [String]) throws(BenchError) {
        var rest = arguments[...]
        func value(_ flag: String) throws(BenchError) -> String {
            guard let next = rest.popFirst() else { throw BenchError("\(flag) needs a value") }
            return next
        }
        func number(_ flag: String) throws(BenchError) -> Int {
            guard let number = Int(try value(flag)), (1...1000).contains(number) else {
                throw BenchError("\(flag) needs a number from 1 to 1000")
            }
            return number
        }
        while let flag = rest.popFirst() {
            switch flag {
            case "--server":
                let name =
                    servers.isEmpty
                    ? "AMServer" : servers.count == 1 ? "Alertmanager" : "server \(servers.count + 1)"
                servers.append(Server(name: name, command: try value(flag)))
            case "--previous": previous = Server(name: "previous release", command: try value(flag))
            case "--only": only.append(try value(flag))
            case "--list": wantsList = true
            case "--repeat": repetitions = try number(flag)
            case "--scale": scale = try number(flag)
            case "--page": page = try value(flag)
            case "--folder": directory = try value(flag)
            case "--table": table = try value(flag)
            case "--help", "-h": wantsHelp = true
            default: throw BenchError("unknown flag \(flag), try --help")
            }
        }
        let isWhole = only.isEmpty && scale == 100 && repetitions >= 3 && servers.count == 2
        guard isWhole || page == nil else {
            throw BenchError("a page needs three whole runs of two servers, without --only and --scale")
        }
    }

    /// Whether a command runs a build of AMServer, and so has its flags and its API.
    func isAMServer(_ command: String) -> Bool {
        command == servers.first?.command || command == previous?.command
    }

    /// A number of alerts, groups or receivers at the scale of this run.
    func scaled(_ count: Int) -> Int { max(count * scale / 100, 1) }
}
