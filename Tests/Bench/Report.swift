import Glibc

/// The comparison of the servers.
struct Report {
    /// The results of each server by scenario. Shape: in the order of the command line.
    var results: [[String: Figures]]
    let servers: [Settings.Server]

    /// A table in Markdown.
    var table: String {
        var lines = [
            "| measured | AMServer | Alertmanager | ratio | target | |",
            "| --- | ---: | ---: | ---: | ---: | --- |",
        ]
        for row in Row.all {
            guard let amserver = figure(row, of: 0) else { continue }
            let alertmanager = servers.count > 1 ? figure(row, of: 1) : nil
            let ratio = alertmanager.map { row.ratio(amserver, $0).short + " ×" } ?? ""
            let result = row.isMet(amserver, alertmanager).map { $0 ? "met" : "missed" } ?? ""
            let alertmanagerText = alertmanager.map { "\($0.short) \(row.unit)" } ?? ""
            lines.append(
                "| \(row.text) | \(amserver.short) \(row.unit) | \(alertmanagerText) | \(ratio) | \(row.aimText) | \(result) |"
            )
        }
        return lines.joined(separator: "\n") + "\n"
    }

    /// The figures for docs/benchmarks.md, with the machine.
    func page(machine: String) -> String { machine + "\n" + table }

    private func figure(_ row: Row, of server: Int) -> Double? {
        results[server][row.scenario]?[row.figure]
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
        let load = TextFile.read("/proc/loadavg").split(separator: " ").first ?? "?"
        var lines = [
            "- Date: \(Clock.stamp(Clock.wall() / 1_000_000_000, "%Y-%m-%d %H:%M UTC")), "
                + "load of the machine before: \(load)",
            "- Machine: \(processors.count) × \(model), \(memory) GiB, Linux \(kernel); "
                + "fdatasync of 4 KiB: \(synchronisation(below: settings.folder).short) ms (median)",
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
