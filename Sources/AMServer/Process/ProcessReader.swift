import AMSystem
import AMText
import AMWeb
import Glibc

/// Reads what Linux reports about this process.
enum ProcessReader {
    /// Reads a file under /proc, at most about 64 KB of it; empty if it cannot be read.
    static func text(_ path: String) -> String {
        String(decoding: (try? SystemFile.read(path, limit: 65_535)) ?? [], as: UTF8.self)
    }

    /// The values for the metrics. Those that only /proc has are left out if it is missing.
    static func snapshot() -> ProcessSnapshot {
        var snapshot = ProcessSnapshot()
        snapshot.cpuSeconds = Double(SystemClock.processorTime().nanoseconds) / 1e9
        let page = Double(sysconf(Int32(_SC_PAGESIZE)))
        let ticks = Double(sysconf(Int32(_SC_CLK_TCK)))
        // The second field is the program name in parentheses and may contain spaces, so count from the ")".
        let fields = text("/proc/self/stat").split(separator: ")").last?.split(separator: " ") ?? []
        func field(_ i: Int) -> Double? { i < fields.count ? Double(fields[i]) : nil }
        if let start = field(19), let boot = bootTime() { snapshot.startTime = boot + start / ticks }
        snapshot.virtualMemory = field(20)
        snapshot.residentMemory = field(21).map { $0 * page }
        let files = SystemFile.names(in: "/proc/self/fd").count
        if files > 0 { snapshot.openFiles = Double(files) }
        snapshot.maxFiles = limit(RLIMIT_NOFILE)
        snapshot.virtualMemoryMax = limit(RLIMIT_AS)
        readNetwork(into: &snapshot)
        return snapshot
    }

    /// Returns the lines of a file. It splits bytes, which is much faster than splitting characters.
    private static func lines(_ path: String) -> [Substring] {
        text(path).utf8.split(separator: UInt8(ascii: "\n")).map(Substring.init)
    }

    private static func bootTime() -> Double? {
        for line in lines("/proc/stat") where line.hasPrefix("btime ") {
            return Double(line.dropFirst(6))
        }
        return nil
    }

    private static func limit(_ resource: __rlimit_resource) -> Double? {
        var limit = rlimit()
        guard getrlimit(__rlimit_resource_t(resource.rawValue), &limit) == 0 else { return nil }
        return Double(limit.rlim_cur)
    }

    private static func readNetwork(into snapshot: inout ProcessSnapshot) {
        let lines = lines("/proc/self/net/netstat")
        for (names, values) in zip(lines, lines.dropFirst()) where names.hasPrefix("IpExt:") {
            let pairs = zip(names.split(separator: " "), values.split(separator: " "))
            for (name, value) in pairs {
                if name == "InOctets" { snapshot.networkReceived = Double(value) }
                if name == "OutOctets" { snapshot.networkSent = Double(value) }
            }
            return
        }
    }
}
