import Glibc

/// The clocks of the benchmarks.
enum Clock {
    /// The monotonic clock, in nanoseconds.
    static func now() -> UInt64 {
        read(CLOCK_MONOTONIC)
    }

    /// The wall clock, in nanoseconds since 1970.
    static func wall() -> UInt64 {
        read(CLOCK_REALTIME)
    }

    /// The CPU time of all threads of a process, including exited ones, in nanoseconds. It equals utime +
    /// stime of /proc/PID/stat, without their 10 ms steps.
    static func cpuTime(of process: pid_t) -> UInt64 {
        var id: clockid_t = 0
        return clock_getcpuclockid(process, &id) == 0 ? read(id) : 0
    }

    /// Formats seconds since 1970 as the API does.
    static func timestamp(_ seconds: UInt64) -> String {
        stamp(seconds, "%Y-%m-%dT%H:%M:%S.000Z")
    }

    /// Formats seconds since 1970 with strftime, in UTC.
    static func stamp(_ seconds: UInt64, _ format: String) -> String {
        var moment = time_t(seconds)
        var parts = tm()
        gmtime_r(&moment, &parts)
        return withUnsafeTemporaryAllocation(of: CChar.self, capacity: 64) { buffer in
            guard let start = buffer.baseAddress, strftime(start, 64, format, &parts) > 0 else { return "" }
            return String(cString: start)
        }
    }

    static func pause(milliseconds: Int) {
        usleep(UInt32(milliseconds) * 1000)
    }

    private static func read(_ id: clockid_t) -> UInt64 {
        var value = timespec()
        clock_gettime(id, &value)
        return UInt64(value.tv_sec) * 1_000_000_000 + UInt64(value.tv_nsec)
    }
}
