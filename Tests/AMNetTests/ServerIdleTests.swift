import AMMessages
import AMNet
import AMTesting
import Glibc
import Testing

/// Idle connections: clients expect them to stay open, and a request that is sent during a close is lost.
@Suite(.exclusive) struct ServerIdleTests {
    private static let request = "GET /late HTTP/1.1\r\nHost: h\r\n\r\n"

    @Test func `a connection has no time limit between requests, nor before its first`() throws {
        #expect(HTTPServerLimits().idleMilliseconds == 0)
        let server = try ServerUnderTest(
            change: {
                $0.limits.headMilliseconds = 50
                $0.limits.stallMilliseconds = 50
            }, ServerUnderTest.echo)
        let unused = try RawClient(server.port)
        let used = try RawClient(server.port)
        used.send(Self.request)
        let first = used.response()?.body
        // A client that begins a request and stops is cut. By then a limit for the others would have passed
        // too.
        for _ in 0..<3 {
            let slow = try RawClient(server.port)
            slow.send("GET / HT")
            #expect(slow.response()?.line == "HTTP/1.1 408 Request Timeout")
        }
        unused.send(Self.request)
        used.send(Self.request)
        #expect(
            [first, unused.response()?.body, used.response()?.body] == [
                "GET /late ", "GET /late ", "GET /late ",
            ])
    }

    @Test func `the kernel probes idle clients`() throws {
        let server = try ServerUnderTest(ServerUnderTest.echo)
        let idle = try RawClient(server.port)
        let later = try RawClient(server.port)
        later.send(Self.request)
        #expect(later.response()?.body == "GET /late ")
        let lines = Command.run(["cat", "/proc/net/tcp"]).output.split(separator: "\n")
        let port = String(server.port, radix: 16, uppercase: true)
        let own = ":" + String(repeating: "0", count: 4 - port.count) + port
        // The fields are: the local address (second), the state (fourth, 1 is established) and the active
        // timer (sixth, 2 is keepalive).
        let isProbed = lines.map { $0.split(separator: " ") }.contains {
            $0[1].hasSuffix(own) && $0[3] == "01" && $0[5].hasPrefix("02:")
        }
        #expect(isProbed)
        idle.finish()
    }

    @Test func `a completed handshake leaves its connection idle, and starts no request`() throws {
        let authority = try TestAuthority()
        let settings = ServerTLS(
            certificate: authority.bytes("server.pem"), key: authority.bytes("server.key"))
        let server = try ServerUnderTest(
            change: {
                $0.tls = { .success(settings) }
                ($0.limits.connections, $0.limits.headMilliseconds) = (1, 3_600_000)
            }, ServerUnderTest.echo)
        // Only an idle connection makes room for a new one, and `ServerDeadlineTests` shows that it has no limit.
        let script = """
            import socket, ssl
            context = ssl._create_unverified_context()
            silent = context.wrap_socket(socket.create_connection(('127.0.0.1', \(server.port))))
            line = context.wrap_socket(socket.create_connection(('127.0.0.1', \(server.port))))
            line.sendall(b'GET /late HTTP/1.1\\r\\nHost: h\\r\\nConnection: close\\r\\n\\r\\n')
            print(line.recv(4096).decode())
            """
        let output = Command.run(["timeout", "60", "python3", "-c", script]).output
        #expect(output.hasPrefix("HTTP/1.1 200 OK"), "\(output)")
    }

    @Test func `idle TLS connections are closed for new ones, even if the client ignores the close`() throws {
        let authority = try TestAuthority()
        let settings = ServerTLS(
            certificate: authority.bytes("server.pem"), key: authority.bytes("server.key"))
        let server = try ServerUnderTest(
            change: {
                $0.tls = { .success(settings) }
                $0.limits.connections = 2
            }, ServerUnderTest.echo)
        // Each client keeps its connection and does not read from it again.
        let script = """
            import socket, ssl
            context = ssl._create_unverified_context()
            request, lines = b'GET /x HTTP/1.1\\r\\nHost: h\\r\\n\\r\\n', []
            for _ in range(9):
                lines.append(context.wrap_socket(socket.create_connection(('127.0.0.1', \(server.port)))))
                lines[-1].sendall(request)
                print(lines[-1].recv(4096)[:15].decode())
            """
        let output = Command.run(["timeout", "60", "python3", "-c", script]).output
        #expect(output == String(repeating: "HTTP/1.1 200 OK\n", count: 9), "\(output)")
        #expect(server.server.counts.acceptedConnections == 9)
    }

    @Test func `for a new client the connection that was idle for longest is closed, and no other`() throws {
        let server = try ServerUnderTest(change: { $0.limits.connections = 4 }, ServerUnderTest.echo)
        let clients = try (0..<5).map { number in
            let client = try RawClient(server.port)
            client.send("GET /\(number) HTTP/1.1\r\nHost: h\r\n\r\n")
            #expect(client.response()?.body == "GET /\(number) ")
            return client
        }
        #expect(clients[0].readToEnd() == "")
        for client in clients[1...] { client.send(Self.request) }
        #expect(clients[1...].map { $0.response()?.body } == .init(repeating: "GET /late ", count: 4))
        #expect(server.server.counts.openConnections == 4)
    }
}
