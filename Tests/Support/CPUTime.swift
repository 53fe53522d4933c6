import Glibc

/// The CPU time that the calling thread spends in `body`. Unlike wall time, it does not grow on a busy machine.
package func cpuTime(of body: () throws -> Void) rethrows -> Duration {
    func used() -> Duration {
        var time: timespec = timespec()
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
        return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
    }
    let start: Duration = used()
    try body()
    return used() - start
}
