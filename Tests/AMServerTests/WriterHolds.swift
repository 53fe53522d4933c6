import AMMessages
import AMNet
import AMSystem
import Glibc

/// Keeps a background writer of the server from finishing.
protocol WriterHold {
    /// Whether the writer is waiting, as far as that can be seen.
    var isReached: Bool { get }
    func release()
}

/// Blocks each attempt to open a file for writing. Source: fcntl(2), "Leases".
final class FileLease: WriterHold {
    /// Swift's Glibc does not declare these commands.
    private static let (setSignal, setLease, getLease): (Int32, Int32, Int32) = (10, 1024, 1025)

    static var isSupported: Bool {
        withExtendedLifetime(TestDirectory()) { FileLease($0.path + "/file") != nil }
    }

    private let descriptor: Int32

    /// Creates the file. Returns nil if its file system has no leases.
    init?(_ path: String) {
        descriptor = open(path, O_RDONLY | O_CREAT | O_CLOEXEC, 0o644)
        // A blocked writer sends a signal. Unlike the default SIGIO, SIGURG does not end the process.
        guard fcntl(descriptor, Self.setSignal, SIGURG) == 0, fcntl(descriptor, Self.setLease, F_RDLCK) == 0
        else { return nil }
    }

    deinit { close(descriptor) }

    var isReached: Bool { fcntl(descriptor, Self.getLease) == F_UNLCK }

    func release() { _ = fcntl(descriptor, Self.setLease, F_UNLCK) }
}

/// Holds the databases that use `FreezingLayer`, once it is frozen.
struct FrozenDatabase: WriterHold {
    let isReached: Bool = true

    func release() { FreezingLayer.thaw() }
}

/// An HTTP server that responds only after its release.
final class SlowCollector: WriterHold {
    private struct State {
        var bodies: [UInt8] = []
        var isReached: Bool = false
        /// Nil after the release.
        var waiting: [HTTPResponder]? = []
    }

    let address: String
    private let server: HTTPServer
    private let state: ConditionLock<State> = ConditionLock(State())

    init() throws {
        let configuration = HTTPServerConfiguration(listen: [.address("127.0.0.1:0")])
        server = HTTPServer(configuration: configuration) { [state] request, responder in
            let isHeld: Bool = state.withLock { state in
                state.bodies += request.body
                state.isReached = true
                state.waiting?.append(responder)
                return state.waiting != nil
            }
            if !isHeld { responder.respond(HTTPResponse(status: 200)) }
        }
        address = try server.start()[0]
    }

    deinit { server.stop(deadlineMilliseconds: 0) }

    var bodies: [UInt8] { state.withLock { $0.bodies } }
    var isReached: Bool { state.withLock { $0.isReached } }

    func release() {
        for responder in state.withLock({ $0.waiting.take() }) ?? [] {
            responder.respond(HTTPResponse(status: 200))
        }
    }
}
