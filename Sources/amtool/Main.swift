import AMSystem
import AMText
import Glibc

@main struct Main {
    static func main() async {
        StandardStreams.open()
        DescriptorLimit.raise()
        SystemThread.silencePool()
        let code = await Program.run(Array(ProgramArguments.all.dropFirst()), in: .system())
        // `exit` would run the cleanup of C libraries while threads still use them.
        _exit(code)
    }
}
