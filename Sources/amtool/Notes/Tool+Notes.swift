import AMText
import Synchronization

// A note tells a person what a command did. Scripts get none.
extension Tool {
    /// Leaves a margin, so that a command ends at most two seconds later.
    private static let lookupLimit: GoDuration = .milliseconds(1900)

    /// A terminal alone does not prove that a person reads: `id=$(docker exec -t …)` and `ssh -t` merge both
    /// streams into one. They run the command without job control.
    var showsNotes: Bool {
        !options.isQuiet && options.output != .json && system.isTerminal(2) && system.isShellJob()
    }

    /// Writes one line to standard error, if a person reads it.
    func note(_ line: String) {
        if showsNotes { warn(VisibleText.line(line)) }
    }

    /// Asks the server for the content of notes. The command has done its work by then, so this cannot fail it.
    /// - Returns: The lines that `lookup` has reported before it ended, failed or ran out of time.
    func lookUpNotes(_ lookup: @escaping @Sendable (_ report: (String) -> Void) async throws -> Void) async
        -> [String]
    {
        let found = FoundLines()
        await system.runWithin(Self.lookupLimit) {
            try? await lookup { line in found.lines.withLock { $0.append(line) } }
        }
        return found.lines.withLock { $0 }
    }
}

private final class FoundLines: Sendable {
    let lines: Mutex<[String]> = Mutex([])
}
