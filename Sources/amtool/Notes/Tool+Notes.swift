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
    /// - Returns: What `lookup` has reported before it ended, failed or ran out of time.
    func lookUp<Value: Sendable>(
        _ lookup: @escaping @Sendable (_ report: (Value) -> Void) async throws -> Void
    ) async -> [Value] {
        let found = Found<Value>()
        await system.runWithin(Self.lookupLimit) {
            try? await lookup { value in found.values.withLock { $0.append(value) } }
        }
        return found.values.withLock { $0 }
    }

    /// Like `lookUp`, for the lines of notes.
    func lookUpNotes(_ lookup: @escaping @Sendable (_ report: (String) -> Void) async throws -> Void) async
        -> [String]
    {
        await lookUp(lookup)
    }
}

private final class Found<Value: Sendable>: Sendable {
    let values: Mutex<[Value]> = Mutex([])
}
