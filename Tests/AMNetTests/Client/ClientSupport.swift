import AMMessages
import AMSystem
import AMText
import Synchronization

@testable import AMHTTPClient

/// A clock that only the test advances, so that a timeout expires at the intended step of a request, however
/// slow the machine is. A waiting client notices the change after its shortest timeout.
final class ManualClock: Sendable {
    private let time = Mutex(SystemClock.steady())

    func advance(milliseconds: Int64) { time.withLock { $0 = $0 + .milliseconds(milliseconds) } }

    func makeClient(limits: ClientLimits = ClientLimits()) -> HTTPClient {
        HTTPClient(limits: limits, environment: [:], names: .withoutHosts) { self.time.withLock { $0 } }
    }
}

extension HTTPClient {
    /// The status of the response, or the kind of the failure.
    func status(of request: OutgoingRequest) async -> String {
        do throws(TransportFailure) {
            return "\(try await send(request).status)"
        } catch {
            return "\(error.kind)"
        }
    }

    /// Returns once the client has handled the data that has arrived so far, and the expired deadlines.
    func catchUp() async {
        // An invalid request ends without any I/O. The loop runs one whole iteration between two of them.
        for _ in 0..<2 { _ = try? await send(.init(method: "GET", url: "")) }
    }
}
