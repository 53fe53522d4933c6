import Glibc

/// The comparison of the servers.
struct Report {
    /// The results of each server by scenario. Shape: in the order of the command line.
    var results: [[String: Figures]]
    let servers: [Settings.Server]

    /// The table of docs/reference/benchmarks.md.
    var table: String {
        var lines = ["| measured | AMServer | Alertmanager | ratio |", "| --- | ---: | ---: | ---: |"]
        var heading = ""
        for scenario in Scenario.all {
            for row in Row.all where row.scenario == scenario.name {
                guard let cells = cells(row) else { continue }
                if heading != scenario.heading { lines.append("| **\(scenario.heading)** | | | |") }
                heading = scenario.heading
                lines.append(Self.line([row.text] + cells))
            }
        }
        return lines.joined(separator: "\n") + "\n"
    }

    /// A table of the results that have a target.
    var targets: String {
        var lines = [
            "| scenario | measured | AMServer | Alertmanager | ratio | target | |",
            "| --- | --- | ---: | ---: | ---: | ---: | --- |",
        ]
        for row in Row.all {
            guard let cells = cells(row), let amserver = figure(row, of: 0),
                let isMet = row.isMet(amserver, figure(row, of: 1))
            else { continue }
            lines.append(
                Self.line([row.scenario, row.text] + cells + [row.aimText, isMet ? "met" : "missed"]))
        }
        return lines.joined(separator: "\n") + "\n"
    }

    /// The results of both servers and their ratio; nil: the row was not measured.
    private func cells(_ row: Row) -> [String]? {
        func text(_ value: Double, _ unit: String) -> String {
            value.grouped + (unit.isEmpty ? "" : " " + unit)
        }
        guard let amserver = figure(row, of: 0) else { return nil }
        guard let other = figure(row, of: 1) else { return [text(amserver, row.unit), "", ""] }
        let ratio = row.hasRatio ? text(row.ratio(amserver, other), "×") : ""
        return [text(amserver, row.unit), text(other, row.unit), ratio]
    }

    private static func line(_ cells: [String]) -> String {
        "|" + cells.map { $0.isEmpty ? " |" : " \($0) |" }.joined()
    }

    private func figure(_ row: Row, of server: Int) -> Double? {
        server < results.count ? results[server][row.scenario]?[row.figure] : nil
    }
}

/// The machine of the benchmarks.
enum Machine {
    /// A list in Markdown.
    static func text(_ settings: Settings) -> String {
        let processors = TextFile.read("/proc/cpuinfo").split(separator: "\n").filter {
            $0.hasPrefix("model name")
        }
        let model =
            processors.first?.split(separator: ":").last.map { String($0.drop { $0 == " " }) } ?? "unknown"
        let memory = TextFile.number(of: "MemTotal:", in: TextFile.read("/proc/meminfo")) / 1_048_576
        let kernel = TextFile.read("/proc/sys/kernel/osrelease").filter { $0 != "\n" }
        var lines = [
            "- Machine: \(processors.count) × \(model), \(memory) GiB, Linux \(kernel)",
            "- `fdatasync` of 4 KiB: \(synchronisation(below: settings.folder).short) ms",
        ]
        for server in settings.servers {
            lines.append("- \(server.name): \(version(of: server.command, below: settings.folder))")
        }
        return lines.joined(separator: "\n") + "\n"
    }

    /// The median time of `fdatasync` for 4 KiB in the data folder. Unit: milliseconds.
    private static func synchronisation(below folder: String) -> Double {
        let path = folder + "/ambench-\(getpid()).sync"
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

    private static func version(of command: String, below folder: String) -> String {
        let path = folder + "/ambench-\(getpid()).version"
        defer { unlink(path) }
        let program = command.split(separator: " ").first.map(String.init) ?? command
        guard let id = try? ServerProcess.spawn([program, "--version"], log: path) else { return program }
        var status: Int32 = 0
        waitpid(id, &status, 0)
        // A program without a version is identified by its path.
        return TextFile.read(path).split(separator: "\n").first.map(String.init) ?? program
    }
}
