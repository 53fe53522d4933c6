import AMMessages
import AMTesting
import AMText
import Synchronization
import Testing

@testable import AMNet

/// The rules of a connection, without a socket.
@Suite(.exclusive) struct ServerConnectionTests {
    // MARK: Pipelined requests

    @Test func `responses are written in the order of the requests`() {
        var client = SimulatedConnection()
        #expect(client.send("GET /a") == ["handle 0 GET /a"])
        #expect(client.send("POST /b", ["Content-Length": "2"], body: "xy") == ["handle 1 POST /b xy"])
        #expect(client.respond(1, status: 201) == [])
        #expect(client.respond(0) == ["send HTTP/1.1 200 OK", "send HTTP/1.1 201 Created"])
        #expect(client.respond(0, status: 404) == [])
    }

    @Test func `further requests wait while too many are in progress`() {
        var client = SimulatedConnection { $0.limits.pipelined = 2 }
        client.send("GET /0")
        #expect(client.connection.acceptsInput)
        client.send("GET /1")
        #expect(client.send("GET /2") == [] && client.send("GET /3") == [])
        #expect(!client.connection.acceptsInput)
        #expect(client.respond(0) == ["send HTTP/1.1 200 OK", "handle 2 GET /2"])
        #expect(client.respond(1) == ["send HTTP/1.1 200 OK", "handle 3 GET /3"])
        #expect(!client.connection.acceptsInput)
        client.respond(2)
        #expect(client.connection.acceptsInput)
    }

    @Test func `malformed input is refused after the earlier responses, and ends the connection`() {
        var client = SimulatedConnection()
        client.send("GET /")
        #expect(client.handle(.received(.malformed(ServerErrorResponse(status: 400)))) == [])
        #expect(client.send("GET /ignored") == [])
        #expect(
            client.respond(0) == [
                "send HTTP/1.1 200 OK", "send HTTP/1.1 400 Bad Request", "send 400 Bad Request",
                "close output",
            ])
        #expect(client.counters.current.rejectedRequests == 1)
    }

    @Test func `a header section has the date of the response, and what the version needs`() {
        let response = HTTPResponse(status: 200, body: .bytes([0x61]))
        let now = Timestamp(seconds: 1_795_248_005)
        let date = "Date: Sat, 21 Nov 2026 08:00:05 GMT\r\n"
        func head(_ keepsAlive: Bool, isHTTP10: Bool) -> String {
            let request = ServerConnection.PendingRequest(keepsAlive: keepsAlive, isHTTP10: isHTTP10)
            return String(decoding: ResponseHead(response, to: request).encoded(at: now), as: UTF8.self)
        }
        let rest = "\(date)Content-Length: 1\r\n"
        #expect(head(true, isHTTP10: false) == "HTTP/1.1 200 OK\r\n\(rest)\r\n")
        #expect(head(false, isHTTP10: false) == "HTTP/1.1 200 OK\r\n\(rest)Connection: close\r\n\r\n")
        #expect(head(true, isHTTP10: true) == "HTTP/1.0 200 OK\r\n\(rest)Connection: keep-alive\r\n\r\n")
        #expect(head(false, isHTTP10: true) == "HTTP/1.0 200 OK\r\n\(rest)\r\n")
    }

    // MARK: The end of a connection

    @Test func `a client that closes its side gets its responses, but an incomplete request is dropped`() {
        var client = SimulatedConnection()
        client.send("GET /")
        client.sendHead("POST /half", ["Content-Length": "9"])
        client.sendBody("abc")
        #expect(client.handle(.received(.closed)) == [])
        #expect(client.counters.current.heldBodyBytes == 0)
        #expect(client.respond(0) == ["send HTTP/1.1 200 OK", "close output"])
        #expect(client.handle(.outputClosed) == ["close"])
    }

    @Test func `the end of the client's side counts even if it had to wait`() {
        var client = SimulatedConnection { $0.limits.pipelined = 1 }
        client.send("GET /0")
        client.send("GET /1")
        client.handle(.received(.closed))
        #expect(client.respond(0) == ["send HTTP/1.1 200 OK", "handle 1 GET /1"])
        #expect(client.respond(1) == ["send HTTP/1.1 200 OK", "close output"])
        #expect(client.handle(.outputClosed) == ["close"])
    }

    @Test func `an idle connection closes with the client's side, but not before all bytes are sent`() {
        var idle = SimulatedConnection()
        #expect(idle.handle(.received(.closed)) == ["close"])
        var slow = SimulatedConnection()
        slow.clientReads = false
        slow.send("GET /")
        slow.respond(0)
        #expect(slow.handle(.received(.closed)) == ["close output"])
        #expect(slow.handle(.outputClosed) == ["close"])
    }

    @Test func `after the last response the client has a short time to close its side`() {
        for closes in [true, false] {
            var client = SimulatedConnection { $0.limits.lingerMilliseconds = 500 }
            client.send("GET /", ["Connection": "close"])
            #expect(client.respond(0) == ["send HTTP/1.1 200 OK", "close output"])
            #expect(client.handle(.outputClosed) == [])
            #expect(client.wait(499) == [])
            #expect(closes ? client.handle(.received(.closed)) == ["close"] : client.wait(1) == ["close"])
            #expect(client.connection.wakeAt == nil && client.handle(.timer) == [])
        }
    }

    @Test func `a server that stops finishes the requests in progress`() {
        var idle = SimulatedConnection()
        #expect(idle.handle(.stop) == ["close"])
        var busy = SimulatedConnection()
        busy.send("GET /0")
        busy.send("GET /1")
        #expect(busy.handle(.stop) == [])
        #expect(busy.respond(0) == ["send HTTP/1.1 200 OK"])
        #expect(busy.respond(1) == ["send HTTP/1.1 200 OK", "close output"])
        var receiving = SimulatedConnection()
        receiving.sendHead("POST /", ["Content-Length": "1"])
        receiving.handle(.stop)
        receiving.sendBody("x")
        #expect(receiving.handle(.received(.end)) == ["handle 0 POST / x"])
        #expect(receiving.respond(0) == ["send HTTP/1.1 200 OK", "close output"])
    }

    @Test func `plain HTTP instead of a TLS handshake gets an error text`() {
        var client = SimulatedConnection { $0.tls = { .failure(HTTPServerError(.tls, "")) } }
        #expect(client.handle(.plainRequest) == ["send HTTP/1.0 400 Bad Request", "close output"])
        #expect(client.connection.isClosing)
    }

    // MARK: 100 Continue

    @Test func `100 Continue is sent after the earlier responses, once`() {
        var client = SimulatedConnection()
        let fields = ["Content-Length": "2", "Expect": "100-continue"]
        client.send("GET /")
        #expect(client.sendHead("POST /", fields) == [])
        #expect(client.respond(0) == ["send HTTP/1.1 200 OK", "send HTTP/1.1 100 Continue"])
        #expect(client.sendBody("ab") == [])
        client.handle(.received(.end))
        client.respond(1)
        #expect(client.sendHead("POST /", fields) == ["send HTTP/1.1 100 Continue"])
    }

    @Test func `100 Continue is not sent to old clients, nor for a request that is refused or complete`() {
        let fields = ["Content-Length": "2", "Expect": "100-continue"]
        var old = SimulatedConnection()
        #expect(old.sendHead("POST /", fields, version: "1.0") == [])
        var refused = SimulatedConnection { $0.limits.bodyBytes = 1 }
        #expect(refused.sendHead("POST /", fields).first == "send HTTP/1.1 413 Request Entity Too Large")
        var eager = SimulatedConnection()
        eager.send("GET /")
        eager.send("POST /", fields, body: "ab")
        #expect(eager.respond(0) == ["send HTTP/1.1 200 OK"])
        #expect(eager.respond(1) == ["send HTTP/1.1 200 OK"])
    }

    // MARK: Memory

    @Test func `all connections share the memory for bodies`() {
        let counters = ServerCounters()
        var clients = (0..<3).map { _ in
            SimulatedConnection(counters: counters) { $0.limits.allBodiesBytes = 10 }
        }
        for index in clients.indices { clients[index].sendHead("POST /", ["Content-Length": "6"]) }
        #expect(clients[0].sendBody("123456") == [])
        #expect(clients[1].sendBody("12345").first == "send HTTP/1.1 503 Service Unavailable")
        #expect(counters.current.heldBodyBytes == 6)
        // The bytes count until the response is written.
        clients[0].handle(.received(.end))
        #expect(clients[2].sendBody("1234") == [])
        #expect(counters.current.heldBodyBytes == 10)
        clients[0].respond(0)
        #expect(counters.current.heldBodyBytes == 4)
        clients[2].handle(.close)
        #expect(counters.current.heldBodyBytes == 0)
    }

    @Test(arguments: [true, false])
    func `a body that the application does not want takes no memory`(isSkipped: Bool) {
        var client = SimulatedConnection { $0.bodyPolicy = { _ in isSkipped ? .skip : .readAtMost(5) } }
        client.sendHead("POST /", ["Transfer-Encoding": "chunked"])
        _ = client.sendBody("123456")
        #expect(client.counters.current.heldBodyBytes == 0)
        #expect(
            client.actions.first
                == (isSkipped ? "handle 0 POST /" : "send HTTP/1.1 413 Request Entity Too Large"))
        client.respond(0)
        #expect(client.actions.contains("close output"))
    }

    @Test func `a body beyond the limit is refused, declared or not`() {
        var declared = SimulatedConnection { $0.limits.bodyBytes = 5 }
        let rejection = "send HTTP/1.1 413 Request Entity Too Large"
        #expect(declared.sendHead("POST /", ["Content-Length": "6"]).first == rejection)
        var chunked = SimulatedConnection { $0.limits.bodyBytes = 5 }
        chunked.sendHead("POST /", ["Transfer-Encoding": "chunked"])
        #expect(chunked.sendBody("12345") == [])
        #expect(chunked.sendBody("6").first == rejection)
        #expect(chunked.counters.current.heldBodyBytes == 0)
    }

    // MARK: Clients that read slowly

    @Test func `a large response is written as the client takes it`() {
        var client = SimulatedConnection()
        client.clientReads = false
        client.send("GET /")
        let body = HTTPBody.bytes([UInt8](repeating: 0x61, count: 200_000))
        #expect(client.respond(0, body) == ["send HTTP/1.1 200 OK", "send 65536 bytes"])
        client.send("GET /next")
        #expect(client.respond(1) == [])
        #expect(client.take(50) == [])
        #expect(client.take(client.unsent - 65_536) == ["send 65536 bytes"])
        #expect(client.take(client.unsent) == ["send 65536 bytes", "send 3392 bytes"])
        #expect(client.take(client.unsent) == ["send HTTP/1.1 200 OK"])
    }

    @Test func `a streamed response is produced as the client takes it`() {
        var client = SimulatedConnection()
        client.clientReads = false
        client.send("GET /")
        #expect(client.respond(0, .stream { nil }) == ["send HTTP/1.1 200 OK", "produce 0"])
        let piece = [UInt8](repeating: 0x61, count: 70_000)
        #expect(client.handle(.piece(piece, of: 0)) == ["send 11170", "send 70000 bytes", "send "])
        #expect(client.take(client.unsent) == ["produce 0"])
        // An empty chunk would end the response.
        #expect(client.handle(.piece([], of: 0)) == ["produce 0"])
        #expect(client.handle(.piece(nil, of: 0)) == ["send 0"])
        #expect(client.handle(.piece(piece, of: 0)) == [])
    }

    @Test func `a client that does not take its response is cut, but not during a slow stream`() {
        var client = SimulatedConnection {
            $0.limits.stallMilliseconds = 1_000
            $0.limits.stallBytes = 100
        }
        client.clientReads = false
        client.send("GET /")
        client.respond(0, .stream { nil })
        #expect(client.wait(10_000) == [])
        client.handle(.piece([UInt8](repeating: 0x61, count: 70_000), of: 0))
        #expect(client.wait(900) == [] && client.take(100) == [])
        #expect(client.wait(1_000) == [] && client.take(99) == [])
        #expect(client.wait(100) == ["close"])
    }
}
