import AMSystem
import AMText
import Glibc

@main struct Main {
    static func main() {
        StandardStreams.open()
        DescriptorLimit.raise()
        let code = Tasks.wait { await Program.run(Array(ProgramArguments.all.dropFirst()), in: .system()) }
        // `exit` would run the cleanup of C libraries while threads still use them.
        _exit(code)
    }

    /// Waits for work until a time limit, and then leaves it to `_exit`. A request's timeout is no substitute,
    /// because it does not cover decoding a large response.
    static func run(within limit: GoDuration, _ work: @escaping @Sendable () async -> Void) async {
        let done = Promise<Bool>()
        Tasks.start {
            await work()
            done.fulfil(true)
        }
        _ = await done.value(until: SystemClock.steady() + limit)
    }
}
