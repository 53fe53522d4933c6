/// The memory that the process may use, and the alerts that fit into it.
enum MemoryLimit {
    /// The memory in bytes that the server needs without alerts, with some requests and notifications in
    /// flight.
    static let base = 16 << 20
    /// The memory in bytes for one alert, including its share of groups, notifications and gossip. It has a
    /// margin, because the engine accepts up to a quarter more alerts than the limit. Alertmanager needs more
    /// memory per alert, so the limit admits any alert storm that Alertmanager would survive.
    static let perAlert = 2560
    static let minAlerts = 2000

    /// Returns the maximum number of alerts for a memory limit, or 0 (unlimited) if `bytes` is nil.
    static func alerts(within bytes: Int?) -> Int {
        bytes.map { max(($0 - base) / perAlert, minAlerts) } ?? 0
    }

    /// Returns the machine's total memory in bytes. Source: proc_meminfo(5), whose first line has it in KiB.
    static func ofMachine(read: (String) -> String = ProcessReader.text) -> Int? {
        Int(read("/proc/meminfo").drop { !$0.isNumber }.prefix { $0.isNumber }).map { $0 << 10 }
    }

    /// Returns the lowest memory limit, in bytes, of the process's cgroup and its ancestors, or nil if there
    /// is none. A container may see only its own cgroup, as the root.
    /// - Parameter read: Returns the content of a file, or an empty string if it does not exist.
    /// Source: cgroups(7), and Linux's documentation of the memory controller, versions 1 and 2.
    static func ofProcess(read: (String) -> String = ProcessReader.text) -> Int? {
        // Above `memory.high`, the kernel throttles the process until it almost stops.
        let unified = ["/memory.max", "/memory.high"]
        var files = unified.map { "/sys/fs/cgroup" + $0 } + ["/sys/fs/cgroup/memory/memory.limit_in_bytes"]
        for line in read("/proc/self/cgroup").split(separator: "\n") {
            let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard fields.count == 3 else { continue }
            let isUnified = fields[1].isEmpty
            guard isUnified || fields[1].split(separator: ",").contains("memory") else { continue }
            var directory = isUnified ? "/sys/fs/cgroup" : "/sys/fs/cgroup/memory"
            for name in fields[2].split(separator: "/") {
                directory += "/" + name
                files += (isUnified ? unified : ["/memory.limit_in_bytes"]).map { directory + $0 }
            }
        }
        // Without a limit, cgroup v2 has "max", and v1 has a number close to `Int64.max`.
        return files.compactMap { Int(read($0).prefix { $0 != "\n" }) }.filter { $0 < 1 << 60 }.min()
    }
}
