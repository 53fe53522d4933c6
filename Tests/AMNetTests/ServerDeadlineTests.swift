import AMMessages
import AMTesting
import AMText
import Testing

@testable import AMNet

/// Time limits of a connection and the order in which idle ones are closed, without a socket.
@Suite(.exclusive) struct ServerDeadlineTests {
    private static let late = "send HTTP/1.1 408 Request Timeout"

    private static func client() -> SimulatedConnection {
        SimulatedConnection {
            $0.limits.headMilliseconds = 1_000
            $0.limits.stallMilliseconds = 1_000
            $0.limits.stallBytes = 100
        }
    }

    @Test func `an idle connection has no time limit, before its first request and after it`() {
        var client = Self.client()
        #expect(client.connection.wakeAt == nil)
        client.send("GET /")
        client.respond(0)
        #expect(client.connection.wakeAt == nil)
        var limited = SimulatedConnection { $0.limits.idleMilliseconds = 5_000 }
        #expect(limited.wait(4_999) == [])
        limited.send("GET /")
        limited.respond(0)
        #expect(limited.wait(4_999) == [] && limited.wait(1) == ["close"])
    }

    @Test func `a header section must be complete in time`() {
        var client = Self.client()
        client.handle(.bytesArrived)
        client.wait(500)
        client.handle(.bytesArrived)
        #expect(client.wait(499) == [] && client.wait(1).first == Self.late)
    }

    @Test func `the time for the next header section begins after the response`() {
        var client = Self.client()
        client.send("GET /")
        client.handle(.bytesArrived)
        #expect(client.wait(5_000) == [])
        client.respond(0)
        #expect(client.wait(999) == [] && client.wait(1).first == Self.late)
    }

    @Test func `a TLS handshake has a time limit, and no response`() {
        for completes in [true, false] {
            var client = SimulatedConnection {
                $0.limits.headMilliseconds = 1_000
                $0.tls = { .failure(HTTPServerError(.tls, "")) }
            }
            #expect(client.connection.isInHandshake)
            client.wait(999)
            if completes { client.handle(.handshakeCompleted) }
            #expect(client.wait(1) == (completes ? [] : ["close"]))
        }
    }

    @Test func `a body must make progress`() {
        var client = Self.client()
        client.sendHead("POST /", ["Content-Length": "1000"])
        for _ in 0..<3 {
            client.wait(500)
            client.sendBody(String(repeating: "x", count: 100))
            #expect(client.wait(500) == [])
        }
        client.sendBody(String(repeating: "x", count: 99))
        #expect(client.wait(999) == [] && client.wait(1).first == Self.late)
    }

    @Test func `a late response is replaced, and ignored when it comes`() {
        var client = SimulatedConnection {
            $0.limits.responseMilliseconds = 1_000
            $0.timeoutResponse = { HTTPResponse(status: 504) }
        }
        client.send("GET /0")
        client.wait(400)
        client.send("GET /1")
        client.send("GET /2")
        client.respond(2)
        #expect(client.wait(599) == [] && client.wait(1) == ["send HTTP/1.1 504 Gateway Timeout"])
        #expect(client.respond(0) == [])
        #expect(client.wait(400) == ["send HTTP/1.1 504 Gateway Timeout", "send HTTP/1.1 200 OK"])
    }

    // MARK: Idle connections

    @Test func `the connection that has been idle for longest is closed first, unused ones before others`() {
        let now = SimulatedConnection.time(60_000).steady
        var used = SimulatedConnection()
        used.send("GET /")
        used.respond(0)
        var usedLater = used
        usedLater.wait(20_000)
        usedLater.send("GET /")
        usedLater.respond(1)
        let unused = SimulatedConnection()
        let ranks = [unused, used, usedLater].map { $0.connection.idleRank(at: now) }
        let sorted = ranks.compactMap(\.self).sorted()
        #expect(sorted.count == 3 && ranks == sorted)
        // The first request of a new connection may be on its way.
        let soon = SimulatedConnection.time(4_999).steady
        let new = unused.connection.idleRank(at: soon)
        #expect([new, used.connection.idleRank(at: soon)].compactMap(\.self).min() != new)
    }

    @Test func `a connection is not idle from the first byte of a request until its response`() {
        var client = SimulatedConnection()
        func isIdle() -> Bool {
            client.connection.idleRank(at: SimulatedConnection.time(9_000).steady) != nil
        }
        var idle = [isIdle()]
        client.handle(.bytesArrived)
        idle.append(isIdle())
        client.send("GET /")
        idle.append(isIdle())
        client.respond(0)
        idle.append(isIdle())
        client.handle(.close)
        idle.append(isIdle())
        #expect(idle == [true, false, false, true, false])
    }
}
