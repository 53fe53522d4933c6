import AMMessages
import AMTesting
import Glibc
import Testing

@testable import AMNet

/// Listening, and stopping.
@Suite(.exclusive) struct ServerListenTests {
    private static func start(_ listeners: [HTTPServerConfiguration.Listen]) -> Result<
        [String], HTTPServerError
    > {
        let server = HTTPServer(configuration: HTTPServerConfiguration(listen: listeners)) { _, responder in
            responder.respond(HTTPResponse(status: 204))
        }
        defer { server.stop(deadlineMilliseconds: 0) }
        do throws(HTTPServerError) { return .success(try server.start()) } catch { return .failure(error) }
    }

    @Test(arguments: [
        ("bad", "listen tcp: address bad: missing port in address"),
        ("", "listen tcp: address : missing port in address"),
        ("::1:80", "listen tcp: address ::1:80: too many colons in address"),
        ("[::1]", "listen tcp: address [::1]: missing port in address"),
        ("[::1", "listen tcp: address [::1: missing ']' in address"),
        ("[a:80", "listen tcp: address [a:80: missing ']' in address"),
        ("[::1]x:80", "listen tcp: address [::1]x:80: missing port in address"),
        ("[::1]:80:90", "listen tcp: address [::1]:80:90: too many colons in address"),
        ("a[b:80", "listen tcp: address a[b:80: unexpected '[' in address"),
        ("a]b:80", "listen tcp: address a]b:80: unexpected ']' in address"),
        (":99999", "listen tcp: address 99999: invalid port"),
        (":-1", "listen tcp: address -1: invalid port"),
        (":nosuchservice", "listen tcp: lookup tcp/nosuchservice: unknown port"),
        ("no..such.host:80", "listen tcp: lookup no..such.host: no such host"),
        ("203.0.113.7:1", "listen tcp 203.0.113.7:1: bind: cannot assign requested address"),
        ("vsock://:http", "listen vsock: address vsock://:http: invalid port"),
    ]) func `an unusable listen address is refused with Go's error text`(address: String, text: String) {
        #expect(Self.start([.address(address)]) == .failure(HTTPServerError(Self.kind(of: text), text)))
    }

    private static func kind(of text: String) -> HTTPServerError.Kind {
        text.contains("bind:") ? .bind : .address
    }

    @Test func `the bound addresses are printed as in Go`() throws {
        let listeners = ["127.0.0.1:0", "localhost:0", ":0", "0.0.0.0:0", "[::]:", "127.0.0.1:"]
        let bound = try Self.start(listeners.map { .address($0) }).get()
        let hosts = bound.map {
            $0.split(separator: ":", omittingEmptySubsequences: false).dropLast().joined(separator: ":")
        }
        // Without IPv6, the wildcard address is that of IPv4.
        let any = hosts[2]
        #expect(["[::]", "0.0.0.0"].contains(any))
        #expect([hosts[0], hosts[1], hosts[5]] == ["127.0.0.1", "127.0.0.1", "127.0.0.1"])
        #expect(bound.allSatisfy { !$0.hasSuffix(":0") } && hosts[3] == any && hosts[4] == any)
    }

    @Test func `an address in use fails the start, and the other sockets are closed`() throws {
        let first = try ServerUnderTest(ServerUnderTest.echo)
        let taken = "127.0.0.1:\(first.port)"
        let text = "listen tcp \(taken): bind: address already in use"
        let free = "127.0.0.2:\(first.port)"
        let server = HTTPServer(
            configuration: HTTPServerConfiguration(listen: [.address(free), .address(taken)]),
            handler: ServerUnderTest.echo)
        defer { server.stop(deadlineMilliseconds: 0) }
        #expect(throws: HTTPServerError(.bind, text)) { try server.start() }
        #expect(Self.start([.address(free)]) == .success([free]))
    }

    @Test func `all addresses are served, the one for every address over IPv4 too`() throws {
        let listeners: [HTTPServerConfiguration.Listen] = [.address(":0"), .address("127.0.0.1:0")]
        let server = HTTPServer(
            configuration: HTTPServerConfiguration(listen: listeners), handler: ServerUnderTest.echo)
        defer { server.stop(deadlineMilliseconds: 0) }
        let ports = try server.start().compactMap { UInt16($0.split(separator: ":").last ?? "") }
        let bodies = try ports.map { port in
            let client = try RawClient(port)
            client.send("GET / HTTP/1.1\r\nHost: h\r\n\r\n")
            return client.response()?.body
        }
        #expect(bodies == ["GET / ", "GET / "])
    }

    @Test func `a listening socket of the service manager is adopted, another socket is refused`() throws {
        let plain = socket(AF_INET, CInt(SOCK_STREAM.rawValue), 0)
        let refused = Self.start([.descriptor(plain)])
        let text = "file descriptor \(plain) is not a listening socket"
        #expect(refused == .failure(HTTPServerError(.bind, text)))
        #expect(listen(plain, 5) == 0)
        let server = HTTPServer(
            configuration: HTTPServerConfiguration(listen: [.descriptor(plain)]),
            handler: ServerUnderTest.echo
        )
        defer { server.stop(deadlineMilliseconds: 0) }
        let address = try server.start()[0]
        let client = try RawClient(UInt16(address.split(separator: ":").last ?? "") ?? 0)
        client.send("GET / HTTP/1.1\r\nHost: h\r\n\r\n")
        #expect(address.hasPrefix("0.0.0.0:") && client.response()?.body == "GET / ")
    }

    @Test func `the port of a virtual machine has 32 bits`() throws {
        let name = try SocketName(vsock: "vsock://:70000")
        #expect(name.family == AF_VSOCK && name.text == "vsock://:70000")
    }

    @Test func `a socket without the options of TCP is served`() throws {
        let (listener, client) = (Self.unixSocket(), Self.unixSocket())
        defer { close(client) }
        // Given only the family, the kernel chooses a name.
        var unnamed = SocketName()
        withUnsafeMutableBytes(of: &unnamed.storage) { $0.storeBytes(of: UInt16(AF_UNIX), as: UInt16.self) }
        unnamed.length = 2
        try #require(unnamed.bind(listener) && listen(listener, 5) == 0)
        let name = try #require(SocketName(boundTo: listener))
        let server = HTTPServer(
            configuration: HTTPServerConfiguration(listen: [.descriptor(listener)]),
            handler: ServerUnderTest.echo)
        defer { server.stop(deadlineMilliseconds: 0) }
        _ = try server.start()
        let status = withUnsafeBytes(of: name.storage) { bytes in
            bytes.withMemoryRebound(to: sockaddr.self) { connect(client, $0.baseAddress, name.length) }
        }
        let request = "GET / HTTP/1.1\r\nHost: h\r\n\r\n"
        try #require(status == 0 && write(client, request, request.utf8.count) > 0)
        var start = [UInt8](repeating: 0, count: 12)
        _ = read(client, &start, 12)
        #expect(String(decoding: start, as: UTF8.self) == "HTTP/1.1 200")
    }

    @Test(arguments: [
        ("127.0.0.1:0", true), ("127.8.9.10:0", true), ("localhost:0", true), (":0", false),
        ("0.0.0.0:0", false), ("[::]:0", false),
    ])
    func `an address and an activated socket are local only on loopback`(text: String, isLocal: Bool) throws {
        let socket = try ListeningSocket(ListenAddress(text))
        defer { socket.close() }
        #expect(HTTPServerConfiguration.Listen.address(text).isLocal == isLocal)
        #expect(HTTPServerConfiguration.Listen.descriptor(socket.descriptor).isLocal == isLocal)
    }

    @Test func `the loopback of IPv6 and sockets without an IP address are local`() {
        let unix: CInt = Self.unixSocket()
        defer { close(unix) }
        let listeners: [HTTPServerConfiguration.Listen] = [
            .address("[::1]:9093"), .address("[::ffff:127.0.0.1]:9093"), .address("vsock://:9093"),
            .descriptor(unix), .address("192.0.2.1:9093"), .address("[2001:db8::1]:9093"), .address("bad"),
        ]
        #expect(listeners.map(\.isLocal) == [true, true, true, true, false, false, false])
    }

    private static func unixSocket() -> CInt { socket(AF_UNIX, CInt(SOCK_STREAM.rawValue), 0) }

    @Test func `activated sockets are used only by the process they are meant for`() {
        let cases: [(String?, String?, [CInt]?)] = [
            ("7", "2", [3, 4]), ("8", "2", nil), (nil, "2", nil), ("7", nil, nil), ("7", "0", nil),
            ("7", "x", nil),
        ]
        let found = cases.map { pid, count, _ in
            try? SocketActivation.descriptors(listenPID: pid, listenFDs: count, ownPID: 7)
        }
        #expect(found == cases.map(\.2))
    }

    @Test func `a stop lets requests in progress finish and closes the other connections`() throws {
        let waiting = BlockingQueue<HTTPResponder>()
        let server = try ServerUnderTest { request, responder in
            if request.target == "/slow" {
                waiting.put(responder)
            } else {
                ServerUnderTest.echo(request, responder)
            }
        }
        let idle = try RawClient(server.port)
        idle.send("GET /1 HTTP/1.1\r\nHost: h\r\n\r\n")
        #expect(idle.response()?.body == "GET /1 ")
        let busy = try RawClient(server.port)
        busy.send("GET /slow HTTP/1.1\r\nHost: h\r\n\r\n")
        let responder = try #require(waiting.take())
        let stopped = BlockingQueue<Bool>()
        let thread = BackgroundThread {
            server.server.stop(deadlineMilliseconds: 20_000)
            stopped.put(true)
        }
        #expect(idle.readToEnd() == "")
        #expect((try? RawClient(server.port)) == nil)
        responder.respond(HTTPResponse(status: 200, body: .bytes(Array("done".utf8))))
        let response = busy.response()
        #expect(response?.body == "done" && response?.fields["connection"] == "close")
        #expect(busy.readToEnd() == "" && stopped.take() == true && thread.hasBegun)
    }

    @Test func `a stop cuts the rest at the deadline, and a later response is ignored`() throws {
        let waiting = BlockingQueue<HTTPResponder>()
        let server = try ServerUnderTest { waiting.put($1) }
        let client = try RawClient(server.port)
        client.send("GET / HTTP/1.1\r\nHost: h\r\n\r\n")
        let responder = try #require(waiting.take())
        server.server.stop(deadlineMilliseconds: 20)
        responder.respond(HTTPResponse(status: 200))
        #expect(client.readToEnd() == "" && server.server.counts.openConnections == 0)
        #expect(throws: HTTPServerError(.state, "the server was started before")) {
            try server.server.start()
        }
    }
}

/// Runs one closure on its own thread.
final class BackgroundThread: Sendable {
    private final class Work: Sendable {
        let body: @Sendable () -> Void
        init(_ body: @escaping @Sendable () -> Void) { self.body = body }
    }

    let hasBegun: Bool

    init(_ body: @escaping @Sendable () -> Void) {
        var thread = pthread_t()
        let work = Unmanaged.passRetained(Work(body)).toOpaque()
        let status = pthread_create(
            &thread, nil,
            { raw in
                guard let raw else { return nil }
                Unmanaged<Work>.fromOpaque(raw).takeRetainedValue().body()
                return nil
            }, work)
        hasBegun = status == 0
        pthread_detach(thread)
    }
}
