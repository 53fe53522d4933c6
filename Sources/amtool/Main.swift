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
}
