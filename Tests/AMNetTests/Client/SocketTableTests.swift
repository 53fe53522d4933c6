import AMSystem
import AMTesting
import CCurl
import Glibc
import Testing

@testable import AMHTTPClient

/// The table under the orders of events that libcurl can cause.
@Suite(.exclusive) final class SocketTableTests {
    private let table: SocketTable
    private let tally = DialTally()
    private let destination = ConnectionDestination(origin: "http://far.test", connectionKey: 0)
    private var pair: [Int32] = [-1, -1]
    private var opened: [Int32] = []

    init() throws {
        table = try SocketTable(wakeEvent: -1, limits: ClientLimits()) { SystemClock.steady() }
        try #require(socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0, &pair) == 0)
    }

    deinit { for fd in pair + opened { close(fd) } }

    private func open(for dial: ClientDial) -> Int32 {
        var address = curl_sockaddr()
        (address.family, address.socktype) = (AF_INET, Int32(SOCK_STREAM.rawValue))
        return table.open(address, for: dial)
    }

    /// Closes a socket without telling the table, as libcurl 7.88 does if it has not connected, and gives its
    /// number to another connection.
    private func reuse(_ fd: Int32) throws { try #require(dup2(pair[0], fd) == fd) }

    /// Opens a connection through the table.
    private func connect() throws -> (client: Int32, server: Int32) {
        let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(listener) }
        _ = LoopbackServer.bindToAnyPort(listener)
        listen(listener, 1)
        var (address, length) = (sockaddr(), socklen_t(MemoryLayout<sockaddr>.size))
        getsockname(listener, &address, &length)
        let client = open(for: ClientDial("", tally))
        try #require(Glibc.connect(client, &address, length) == 0)
        let server = accept(listener, nil, nil)
        opened += [client, server]
        return (client, server)
    }

    private func receiveByte(on connection: (client: Int32, server: Int32)) throws {
        try #require(isUsable(connection.server))
        var state = pollfd(fd: connection.client, events: Int16(POLLIN), revents: 0)
        try #require(poll(&state, 1, 120_000) == 1)
    }

    private func isUsable(_ fd: Int32) -> Bool { send(fd, "x", 1, Int32(MSG_NOSIGNAL)) == 1 }

    /// Lets a response arrive, which libcurl reads while it handles an earlier event of the same batch.
    private func readResponseEarly(
        on connection: (client: Int32, server: Int32), then finish: () -> Void = {}
    ) throws {
        let earlier = try connect()
        for each in [earlier, connection] {
            table.want(CURL_POLL_IN, on: each.client)
            try receiveByte(on: each)
        }
        var handled: [Int32] = []
        table.wait(milliseconds: 0, wakeEvent: -1) { fd, _ in
            handled.append(fd)
            var byte: UInt8 = 0
            for each in [earlier, connection] {
                recv(each.client, &byte, 1, Int32(MSG_DONTWAIT))
                table.want(CURL_POLL_REMOVE, on: each.client)
            }
            finish()
        }
        try #require(handled == [earlier.client])
    }

    @Test(arguments: [true, false], [true, false])
    func `data ends an idle connection only with HTTP 1, however its response was read`(
        isHTTP1: Bool, hasWaited: Bool
    ) throws {
        let connection = try connect()
        if hasWaited { try readResponseEarly(on: connection) }
        table.watchWhileIdle(connection.client, to: destination, isHTTP1: isHTTP1)
        try receiveByte(on: connection)
        table.wait(milliseconds: 0, wakeEvent: -1) { _, _ in Issue.record("libcurl waits for nothing.") }
        #expect(isUsable(connection.client) == !isHTTP1)
    }

    @Test func `the event of a response that was read already does not end its connection`() throws {
        let connection = try connect()
        table.watchWhileIdle(connection.client, to: destination, isHTTP1: true)
        try readResponseEarly(on: connection)
        #expect(isUsable(connection.client))
    }

    @Test func `a connection that gets the number of a closed socket is left alone`() throws {
        let connection = try connect()
        table.watchWhileIdle(connection.client, to: destination, isHTTP1: true)
        try receiveByte(on: (pair[0], pair[1]))
        try readResponseEarly(on: connection) { #expect(throws: Never.self) { try reuse(connection.client) } }
        #expect(isUsable(connection.client))
    }

    @Test func `a dial forgets the socket of an address that did not connect`() throws {
        let dial = ClientDial("webhook", tally)
        let (silent, working) = (open(for: dial), open(for: dial))
        defer { close(silent) }
        #expect(dial.sockets == [silent, working])
        try reuse(silent)
        #expect(dial.sockets == [working])
        dial.connected()
        #expect(table.close(working) == 0)
        #expect(tally.all["webhook"]?.closed == 1)
    }
}
