import Glibc

/// The comparison of AMServer with Alertmanager.
struct Report {
    /// The runs of a scenario. One list for each server; equal positions ran one after the other.
    var runs: [String: [[Figures]]] = [:]

    /// A table in Markdown, of the rows that were measured for both.
    func table(of rows: [Row]) -> String {
        let lines =
            ["| measured | AMServer | Alertmanager | ratio |", "| --- | ---: | ---: | ---: |"]
            + rows.compactMap(line)
        return lines.joined(separator: "\n") + "\n"
    }

    private func line(_ row: Row) -> String? {
        let values = (runs[row.scenario] ?? []).map { $0.compactMap { $0[row.figure] } }
        guard values.count >= 2, !values[0].isEmpty, values[0].count == values[1].count else { return nil }
        let ratios = zip(values[0], values[1]).map { $1 / $0 }
        let cells = [
            row.text, Self.cell(values[0], row.unit), Self.cell(values[1], row.unit),
            row.remark ?? Self.cell(ratios, "×"),
        ]
        return "| " + cells.joined(separator: " | ") + " |"
    }

    /// The median, and the lowest and highest value if they differ.
    static func cell(_ values: [Double], _ unit: String) -> String {
        let (median, low, high) = (values.median, values.min() ?? 0, values.max() ?? 0)
        let spread = low.grouped == high.grouped ? "" : " (\(low.grouped)–\(high.grouped))"
        return "\(median.grouped) \(unit)\(spread)"
    }
}

/// The machine of the benchmarks.
enum Machine {
    /// A list in Markdown.
    static func text(_ settings: Settings) -> String {
        let memory = TextFile.number(of: "MemTotal:", in: TextFile.read("/proc/meminfo")) / 1_048_576
        var lines = [
            "- Machine: \(processors), \(memory) GiB",
            "- `fdatasync` of 4 KiB: \(synchronisation(below: settings.directory).short) ms",
        ]
        for server in settings.servers {
            lines.append("- \(server.name): \(version(of: server.command, below: settings.directory))")
        }
        lines.append("- Runs of each program for each row: \(settings.repetitions)")
        return lines.joined(separator: "\n") + "\n"
    }

    /// Has the form `2 × MODEL`.
    private static var processors: String {
        let all = TextFile.read("/proc/cpuinfo").split(separator: "\n").filter { $0.hasPrefix("model name") }
        let model = all.first?.split(separator: ":").last.map { String($0.drop { $0 == " " }) } ?? "unknown"
        return "\(all.count) × \(model)"
    }

    /// The median time of `fdatasync` for 4 KiB in the data directory, in milliseconds.
    private static func synchronisation(below directory: String) -> Double {
        let path = directory + "/ambench-\(getpid()).sync"
        let file = open(path, O_RDWR | O_CREAT, 0o600)
        guard file >= 0 else { return 0 }
        defer {
            close(file)
            unlink(path)
        }
        let block = [UInt8](repeating: 7, count: 4096)
        var times: [UInt64] = []
        for number in 0..<201 {
            let began = Clock.now()
            pwrite(file, block, block.count, off_t(number % 16 * 4096))
            fdatasync(file)
            times.append(Clock.now() - began)
        }
        return times.milliseconds(atShare: 0.5)
    }

    private static func version(of command: String, below directory: String) -> String {
        let path = directory + "/ambench-\(getpid()).version"
        defer { unlink(path) }
        let program = command.split(separator: " ").first.map(String.init) ?? command
        guard let id = try? ServerProcess.spawn([program, "--version"], log: path) else { return program }
        var status: Int32 = 0
        waitpid(id, &status, 0)
        // A program without a version is identified by its path.
        let words = TextFile.read(path).split { $0.isWhitespace || $0 == "," }
        // AMServer's first line has the version of Alertmanager that it is compatible with.
        let mark: Substring = words.contains("AMServer:") ? "AMServer:" : "version"
        return words.drop { $0 != mark }.dropFirst().first.map { "version \($0)" } ?? program
    }
}
