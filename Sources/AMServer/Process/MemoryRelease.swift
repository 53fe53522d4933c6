import AMSystem
import AMText
import CMemory
import Glibc

/// Returns free heap memory to the operating system after a burst of work, once the process is quiet for a
/// second.
struct MemoryRelease {
    /// The process counts as quiet if it uses less CPU time than this in one second.
    private static let quiet = GoDuration.milliseconds(20)
    /// The minimum CPU time that the process must use between two releases. After a slow release, the minimum
    /// is twenty times the CPU time of that release.
    private static let minWork = GoDuration.milliseconds(100)
    private static let idleSeconds: UInt32 = 4

    private var lastUsed = GoDuration.zero
    /// The next release is due when the process's total CPU time reaches this value.
    private var dueAt = GoDuration.zero

    /// Call this once a second with the CPU time that the process has used.
    mutating func isDue(used: GoDuration) -> Bool {
        defer { lastUsed = used }
        return used >= dueAt && used < lastUsed + Self.quiet
    }

    /// Call this after a release.
    mutating func released(used: GoDuration) {
        let took = GoDuration(nanoseconds: used.nanoseconds - lastUsed.nanoseconds)
        dueAt = used + max(Self.minWork, took * 20)
    }

    /// Runs until the process ends.
    static func start() {
        SystemThread.detached {
            var release = MemoryRelease()
            release.lastUsed = SystemClock.processorTime()
            while true {
                // While no release is due, sleep longer, so that an idle process rarely wakes up.
                if SystemClock.processorTime() < release.dueAt {
                    sleep(Self.idleSeconds)
                    release.lastUsed = SystemClock.processorTime()
                }
                sleep(1)
                guard release.isDue(used: SystemClock.processorTime()) else { continue }
                am_release_free_heap()
                release.released(used: SystemClock.processorTime())
            }
        }
    }
}
