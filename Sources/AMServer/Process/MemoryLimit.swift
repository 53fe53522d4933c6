/// The memory that the process may use, and the alerts that fit into it.
enum MemoryLimit {
    /// What the server needs without alerts, with some requests and notifications under way. Unit: bytes.
    static let base = 16 << 20
    /// The room for an alert with its share of groups, notifications, gossip and the limit's reserve. It is
    /// less than Alertmanager needs, so no storm is refused that it would survive. Unit: bytes.
    static let perAlert = 2560
    static let fewestAlerts = 2000

    /// The limit on all alerts for a memory limit; 0: none.
    static func alerts(within bytes: Int?) -> Int {
        bytes.map { max(($0 - base) / perAlert, fewestAlerts) } ?? 0
    }

    /// Unit: bytes. Source: proc_meminfo(5), whose first line has it in KiB.
    static func ofMachine(read: (String) -> String = ProcessReader.text) -> Int? {
        Int(read("/proc/meminfo").drop { !$0.isNumber }.prefix { $0.isNumber }).map { $0 << 10 }
    }

    /// The lowest limit of the process's control group and of those above it; nil: there is none. A container
    /// may see only its own group, as the root. Unit: bytes.
    /// - Parameter read: The text of a file; empty if there is none.
    /// Source: cgroups(7), and Linux's documentation of the memory controller, versions 1 and 2.
    static func ofProcess(read: (String) -> String = ProcessReader.text) -> Int? {
        // Above `memory.high` the kernel slows the process down until it all but stands still.
        let unified = ["/memory.max", "/memory.high"]
        var files = unified.map { "/sys/fs/cgroup" + $0 } + ["/sys/fs/cgroup/memory/memory.limit_in_bytes"]
        for line in read("/proc/self/cgroup").split(separator: "\n") {
            let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard fields.count == 3 else { continue }
            let isUnified = fields[1].isEmpty
            guard isUnified || fields[1].split(separator: ",").contains("memory") else { continue }
            var folder = isUnified ? "/sys/fs/cgroup" : "/sys/fs/cgroup/memory"
            for name in fields[2].split(separator: "/") {
                folder += "/" + name
                files += (isUnified ? unified : ["/memory.limit_in_bytes"]).map { folder + $0 }
            }
        }
        // Without a limit, version 2 says "max", and version 1 has a number near the largest.
        return files.compactMap { Int(read($0).prefix { $0 != "\n" }) }.filter { $0 < 1 << 60 }.min()
    }
}
