import AMSystem
import Glibc

@testable import AMServer

/// A client's connection to a server on the loopback interface: plain, or through openssl's TLS client.
final class ClientConnection {
    private let descriptor: Int32
    private var process: pid_t?
    /// What has arrived and was not consumed yet. With TLS, it includes what openssl prints.
    private var unread = ""

    /// - Parameter tls: The options of `openssl s_client`, or nil for a plain connection.
    init(to address: String, tls: [String]?) {
        if let tls {
            var ends: [Int32] = [-1, -1]
            socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends)
            descriptor = ends[0]
            let command = ["openssl", "s_client", "-ign_eof", "-verify_return_error", "-connect", address]
            process = Self.spawn(command + tls, on: ends[1])
            close(ends[1])
        } else {
            descriptor = RunningProgram.connect(to: address)
        }
        var limit = timeval(tv_sec: 60, tv_usec: 0)
        setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &limit, socklen_t(MemoryLayout<timeval>.size))
    }

    deinit {
        close(descriptor)
        guard let process else { return }
        kill(process, SIGKILL)
        waitpid(process, nil, 0)
    }

    func send(_ text: String) { _ = Glibc.send(descriptor, text, text.utf8.count, Int32(MSG_NOSIGNAL)) }

    enum Arrival { case text, end, nothing }

    /// Reads up to and including `text`, until the connection ends, or for about a minute.
    func wait(for text: String) -> Arrival {
        // The heartbeats of a stream keep the socket from timing out.
        let deadline = ContinuousClock.now + .seconds(60)
        while true {
            if let found = unread.firstRange(of: text) {
                unread = String(unread[found.upperBound...])
                return .text
            }
            unread = String(unread.suffix(text.count))
            let arrival = ContinuousClock.now < deadline ? receive() : .nothing
            if arrival != .text { return arrival }
        }
    }

    /// Reads up to the status of the next HTTP response. Returns nil if there is none.
    func nextStatus() -> Int? {
        guard wait(for: "HTTP/1.1 ") == .text else { return nil }
        while unread.utf8.count < 3, receive() == .text {}
        return Int(unread.prefix(3))
    }

    private func receive() -> Arrival {
        var chunk = [UInt8](repeating: 0, count: 16_384)
        var count = 0
        repeat { count = recv(descriptor, &chunk, 16_384, 0) } while count < 0 && errno == EINTR
        guard count > 0 else { return count < 0 && errno == EAGAIN ? .nothing : .end }
        unread += String(decoding: chunk[..<count], as: UTF8.self)
        return .text
    }

    private static func spawn(_ command: [String], on descriptor: Int32) -> pid_t? {
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        for standard: Int32 in 0...2 { posix_spawn_file_actions_adddup2(&actions, descriptor, standard) }
        // If openssl inherited the sockets of a server in this process, closing them would not end their
        // connections.
        for case let other? in SystemFile.names(in: "/proc/self/fd").map({ Int32($0) }) where other > 2 {
            posix_spawn_file_actions_addclose(&actions, other)
        }
        var arguments = command.map { strdup($0) } + [nil]
        defer { for argument in arguments { free(argument) } }
        var process = pid_t()
        return posix_spawnp(&process, command[0], &actions, nil, &arguments, environ) == 0 ? process : nil
    }
}
