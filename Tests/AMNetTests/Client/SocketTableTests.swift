import AMTesting
import CCurl
import Glibc
import Testing

@testable import AMHTTPClient

/// libcurl 7.88 closes a socket that has not connected without calling the close callback.
@Suite(.exclusive) final class SocketTableTests {
    private let table = SocketTable(wakeEvent: -1)
    private let tally = DialTally()
    private var pair: [Int32] = [-1, -1]

    init() throws { try #require(socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0, &pair) == 0) }

    deinit { for fd in pair { close(fd) } }

    private func open(for dial: ClientDial) -> Int32 {
        var address = curl_sockaddr()
        (address.family, address.socktype) = (AF_INET, Int32(SOCK_STREAM.rawValue))
        return table.open(address, for: dial)
    }

    /// Closes a socket without telling the table, and gives its number to another connection.
    private func reuse(_ fd: Int32) throws { try #require(dup2(pair[0], fd) == fd) }

    @Test func `a connection that gets the number of a closed socket is left alone`() throws {
        let fd = open(for: ClientDial("", tally))
        defer { close(fd) }
        table.distrust(fd)
        #expect(table.isOpen(fd) && table.isDistrusted(fd))
        try reuse(fd)
        #expect(!table.isOpen(fd))
        table.end(fd)
        #expect(send(fd, "x", 1, Int32(MSG_NOSIGNAL)) == 1)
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
