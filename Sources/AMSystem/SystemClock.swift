package import AMText
import Glibc

/// The clocks of the machine.
package enum SystemClock {
    package static func now() -> Now { Now(wall: wall(), steady: steady()) }

    package static func wall() -> Timestamp {
        let time = read(CLOCK_REALTIME)
        return Timestamp(seconds: Int64(time.tv_sec), nanoseconds: Int32(time.tv_nsec))
    }

    /// The steady clock. It keeps running while the machine is suspended, so that timers that became due
    /// meanwhile fire on resume.
    package static func steady() -> SteadyTime { SteadyTime(nanoseconds: nanoseconds(CLOCK_BOOTTIME)) }

    /// The steady clock in nanoseconds.
    package static func uptime() -> UInt64 { UInt64(steady().nanoseconds) }

    /// The CPU time that all threads of this process have used.
    package static func processorTime() -> GoDuration {
        GoDuration(nanoseconds: nanoseconds(CLOCK_PROCESS_CPUTIME_ID))
    }

    /// Whether a time has been reached. False for nil.
    package static func isDue(_ time: SteadyTime?) -> Bool { time.map { $0 <= steady() } ?? false }

    static func nanoseconds(_ clock: clockid_t) -> Int64 {
        let time = read(clock)
        return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
    }

    private static func read(_ clock: clockid_t) -> timespec {
        var time = timespec()
        clock_gettime(clock, &time)
        return time
    }
}
