import AMMessages
import AMSystem
import CCurl
import Glibc
import Synchronization

/// A command from another thread to the client's loop.
enum TransferCommand: Sendable {
    /// One request with its completion.
    struct Sending: Sendable {
        var id: SendID
        var request: OutgoingRequest
        var accepted: UInt64
        var completion: @Sendable (Result<IncomingResponse, TransportFailure>) -> Void
    }

    indirect case send(Sending)
    case cancel(SendID)
    /// The result of a file read on another thread.
    case read(TransferLoop.BackgroundFetch, SecretFiles.Content)
    /// The result of the DNS lookup for a host.
    case resolved(String, NameLookup.Found)
    /// Let the requests in flight finish until this time, in nanoseconds of the steady clock. Then cancel the
    /// rest and exit the loop.
    case stop(by: UInt64)

    /// Whether this is a result, which requests in flight still need after `stop`.
    fileprivate var isResult: Bool {
        switch self {
        case .read, .resolved: true
        case .send, .cancel, .stop: false
        }
    }
}

/// Passes commands from other threads to the client's loop: a list behind a lock, and an eventfd that is
/// written only while the loop sleeps.
final class TransferQueue: Sendable {
    private struct Content {
        var commands: [TransferCommand] = []
        var isLoopAsleep = false
        var isClosed = false
    }

    private let content = Mutex(Content())
    private let lastNumber = Atomic<UInt64>(0)
    /// An eventfd: readable when the loop must wake up.
    let wakeEvent: Int32

    init() throws(ResourceFailure) {
        let event: Int32 = eventfd(0, Int32(EFD_NONBLOCK | EFD_CLOEXEC))
        if event < 0 { throw ResourceFailure("cannot create an eventfd", errno) }
        wakeEvent = event
    }

    deinit { close(wakeEvent) }

    /// An ID that no other request of this client has.
    func newID() -> SendID { SendID(number: lastNumber.add(1, ordering: .relaxed).newValue) }

    /// Adds a command. Returns false if the client was stopped.
    func post(_ command: TransferCommand) -> Bool {
        let (isAccepted, mustWake) = content.withLock { content -> (Bool, Bool) in
            if content.isClosed, !command.isResult { return (false, false) }
            if case .stop = command { content.isClosed = true }
            content.commands.append(command)
            defer { content.isLoopAsleep = false }
            return (true, content.isLoopAsleep)
        }
        if mustWake { wake() }
        return isAccepted
    }

    private func wake() {
        var one: UInt64 = 1
        // This can fail only after billions of writes without a read.
        _ = write(wakeEvent, &one, 8)
    }

    /// Moves the queued commands into `commands`, which must be empty. The two arrays are swapped, so that
    /// their storage is reused.
    func take(into commands: inout [TransferCommand]) {
        content.withLock { content in
            content.isLoopAsleep = false
            swap(&content.commands, &commands)
        }
    }

    /// Whether the loop may sleep: there is no command, and the next one will wake it.
    func prepareToSleep() -> Bool {
        content.withLock { content in
            content.isLoopAsleep = content.commands.isEmpty
            return content.isLoopAsleep
        }
    }

    /// Resets the eventfd.
    func sleep() {
        var count: UInt64 = 0
        _ = read(wakeEvent, &count, 8)
    }
}
