/// The memory of a process, in bytes.
struct Memory {
    /// All resident pages, including shared libraries.
    let resident: Int
    /// Private pages without a file: heap, stacks, copied data.
    let anonymous: Int

    init(of process: Int32) {
        let text = TextFile.read("/proc/\(process)/smaps_rollup")
        resident = TextFile.number(of: "Rss:", in: text) * 1024
        anonymous = TextFile.number(of: "Anonymous:", in: text) * 1024
    }

    /// A counter of /proc/PID/status, which costs the process nothing to read.
    static func status(_ name: String, of process: Int32) -> Int {
        TextFile.number(of: name, in: TextFile.read("/proc/\(process)/status")) * 1024
    }
}
