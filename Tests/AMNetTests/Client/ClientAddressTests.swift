import AMBytes
import AMMessages
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMHTTPClient

/// How a request moves through the addresses of its host. The server is at 127.0.0.1, and the other loopback
/// addresses refuse. Tests/scenarios/delivery/names has the faults that need a network.
@Suite(.exclusive) struct ClientAddressTests {
    private static func addresses(_ numbers: [UInt8]) -> [IPAddress] {
        numbers.compactMap { IPAddress([127, 0, 0, $0] as [UInt8]) }
    }

    private static func client(_ numbers: [UInt8], _ limits: ClientLimits = ClientLimits()) -> HTTPClient {
        HTTPClient(limits: limits, names: NameResolver { _ in .addresses(addresses(numbers)) })
    }

    private static func outcome(
        _ client: HTTPClient, _ port: UInt16, timeout: Int = 0, isProxy: Bool = false
    ) async -> String {
        var request = OutgoingRequest(
            method: "POST", url: isProxy ? "https://far.test/" : "http://a.test:\(port)/",
            timeoutMilliseconds: timeout)
        request.dialer = "webhook"
        request.options.tls.insecureSkipVerify = true
        if isProxy { request.options.proxy = .url("http://a.test:\(port)", noProxy: "") }
        do throws(TransportFailure) {
            return "\(try await client.send(request).status)"
        } catch {
            return error.cause
        }
    }

    @Test(arguments: [0, 2] as [Int64])
    func `each request of a burst finds the working address, and counts as one attempt`(lifetime: Int64) async
    {
        let server = LoopbackServer { _ in .bytes("HTTP/1.1 204 OK\r\nConnection: close\r\n\r\n") }
        var limits = ClientLimits()
        (limits.lookupLifetime, limits.failedAddressLifetime) = (.seconds(lifetime), .seconds(lifetime))
        let client = Self.client([2, 3, 1], limits)
        let tasks = (0..<100).map { _ in Task { await Self.outcome(client, server.port) } }
        for task in tasks { #expect(await task.value == "204") }
        client.stop(graceMilliseconds: 0)
        server.stop()
        var counts = DialCounts()
        (counts.attempted, counts.established, counts.closed) = (100, 100, 100)
        #expect(client.dialCounts == ["webhook": counts])
        #expect(server.received.count == 100)
    }

    @Test func `if all addresses fail, each attempt reports the first`() async {
        let server = LoopbackServer { _ in .respond(200) }
        let client = Self.client([2, 3, 4])
        for _ in 0..<3 {
            let text = await Self.outcome(client, server.port)
            #expect(text == "dial tcp 127.0.0.2:\(server.port): connect: connection refused")
        }
        #expect(client.dialCounts["webhook"]?.failed == [.refused: 3, .unknown: 3])
        client.stop(graceMilliseconds: 0)
        server.stop()
    }

    @Test(arguments: [LoopbackServer.Reply.silence, .hangUp, .reset, .respond(503)], [false, true])
    func `a request that has connected goes to no other address`(reply: LoopbackServer.Reply, isProxy: Bool)
        async
    {
        let server = LoopbackServer { _ in reply }
        var limits = ClientLimits()
        limits.addressMilliseconds = 100
        let client = Self.client([1, 1], limits)
        let text = await Self.outcome(client, server.port, timeout: 1_000, isProxy: isProxy)
        #expect(!text.contains("127.0.0.1:\(server.port): i/o timeout"))
        #expect(server.connections <= 1)
        client.stop(graceMilliseconds: 0)
        server.stop()
    }

    @Test func `the only address has the whole timeout`() async {
        // A listener with a full backlog drops further connects.
        let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        let port = LoopbackServer.bindToAnyPort(listener)
        listen(listener, 0)
        let filler = LoopbackServer.connect(to: port)
        defer { for descriptor in [listener, filler] { close(descriptor) } }
        var limits = ClientLimits()
        limits.addressMilliseconds = 1
        let (single, several) = (Self.client([1], limits), Self.client([1, 2], limits))
        #expect(await Self.outcome(single, port, timeout: 1_000) == "context deadline exceeded")
        #expect(
            await Self.outcome(several, port, timeout: 20_000) == "dial tcp 127.0.0.1:\(port): i/o timeout")
        for client in [single, several] { client.stop(graceMilliseconds: 0) }
    }

    @Test func `failed addresses go last for their port, until they work or the time is over`() throws {
        let (all, start) = (Self.addresses([1, 2, 3, 4]), SteadyTime(nanoseconds: 0))
        let url = try TargetURL(parsing: "http://a.test/")
        var failed = FailedAddresses(lifetime: .seconds(300))
        let plan = DialPlan(
            DialTarget(url, through: .direct), addresses: all, failed: failed, timeout: .seconds(30),
            at: start)
        failed.add(currentOf: plan, at: start)
        #expect(plan.advance(at: start))
        failed.add(currentOf: plan, at: start)
        #expect(!plan.advance(at: start + .seconds(30)))
        #expect(failed.ordered(all, port: "80", at: start + .seconds(299)) == Self.addresses([3, 4, 2, 1]))
        #expect(failed.ordered(all, port: "80", at: start + .seconds(300)) == all)
        #expect(failed.ordered(all, port: "81", at: start) == all)
        failed.remove(all[0], port: "80")
        #expect(failed.ordered(all, port: "80", at: start) == Self.addresses([1, 3, 4, 2]))
    }
}
