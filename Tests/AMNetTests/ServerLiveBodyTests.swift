import AMMessages
import AMTesting
import Testing

@testable import AMNet

@Suite(.exclusive) struct ServerLiveBodyTests {
    @Test(arguments: [true, false])
    func `a live body has no time limit, and ends with the server or the client`(serverStops: Bool) {
        var client = SimulatedConnection { $0.limits.responseMilliseconds = 10 }
        client.send("GET /")
        #expect(client.respond(0, .live { _ in }) == ["send HTTP/1.1 200 OK", "subscribe 0"])
        #expect(client.wait(3_600_000) == [])
        #expect(client.handle(.piece([0x61], of: 0)) == ["send 1", "send a", "send ", "subscribe 0"])
        #expect(client.handle(serverStops ? .stop : .received(.closed)) == ["send 0", "close output"])
    }
}
