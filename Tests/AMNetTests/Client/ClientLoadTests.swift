import AMHTTPClient
import AMMessages
import AMTesting
import AMText
import Glibc
import Synchronization
import Testing

/// Many requests, hosts that hang, and limits.
@Suite(.exclusive) struct ClientLoadTests {
    private final class Tally: Sendable {
        let good = Atomic(0)
        let timedOut = Atomic(0)
        let other = Atomic(0)

        func count(_ outcome: HTTPClient.Outcome) {
            switch outcome {
            case .success: good.add(1, ordering: .relaxed)
            case .failure(let failure) where failure.kind == .timeout: timedOut.add(1, ordering: .relaxed)
            case .failure: other.add(1, ordering: .relaxed)
            }
        }

        var text: String {
            let numbers = [
                good.load(ordering: .relaxed), timedOut.load(ordering: .relaxed),
                other.load(ordering: .relaxed),
            ]
            return numbers.map(String.init).joined(separator: " ")
        }
    }

    private static func post(_ url: String, timeout: Int = 300_000) -> OutgoingRequest {
        OutgoingRequest(method: "POST", url: url, body: [1, 2, 3], timeoutMilliseconds: timeout)
    }

    @Test func `ten thousand concurrent requests share the few connections of their host`() async {
        let server = LoopbackServer { _ in .respond(200) }
        var limits = ClientLimits()
        limits.perHost = 8
        (limits.patience, limits.hungAfter) = (.hours(1), .hours(1))
        let client = HTTPClient(limits: limits)
        var good = 0
        await withTaskGroup(of: Bool.self) { group in
            for _ in 0..<10_000 {
                group.addTask { (try? await client.send(Self.post(server.url())))?.status == 200 }
            }
            for await isGood in group where isGood { good += 1 }
        }
        #expect(good == 10_000)
        #expect(server.connections <= 8)
        client.stop(graceMilliseconds: 0)
        server.stop()
    }

    @Test func `a host that hangs does not delay the others`() async throws {
        let hanging = LoopbackServer { _ in .silence }
        let fast = LoopbackServer { _ in .respond(200) }
        var limits = ClientLimits()
        limits.perHost = 4
        (limits.patience, limits.hungAfter) = (.hours(1), .hours(1))
        limits.total = 8
        let client = HTTPClient(limits: limits)
        let hung = Task {
            await withTaskGroup(of: TransportFailure.Kind?.self) { group in
                for _ in 0..<50 {
                    group.addTask {
                        do throws(TransportFailure) {
                            _ = try await client.send(Self.post(hanging.url()))
                            return nil
                        } catch {
                            return error.kind
                        }
                    }
                }
                var kinds: [TransportFailure.Kind?] = []
                for await kind in group { kinds.append(kind) }
                return kinds
            }
        }
        try await pollWhile { hanging.received.count < 4 }
        for _ in 0..<200 { _ = try await client.send(Self.post(fast.url())) }
        #expect(hanging.received.count == 4)
        hung.cancel()
        #expect(await hung.value == Array(repeating: .cancelled, count: 50))
        client.stop(graceMilliseconds: 0)
        hanging.stop()
        fast.stop()
    }

    @Test(.timeLimit(.minutes(1))) func `requests that hang do not keep later ones from their host`()
        async throws
    {
        let server = LoopbackServer { _ in .silence }
        var limits = ClientLimits()
        (limits.perHost, limits.total, limits.hungAfter) = (2, 12, .hours(1))
        let client = HTTPClient(limits: limits)
        for _ in 0..<20 { _ = client.send(Self.post(server.url())) { _ in } }
        try await pollWhile { server.received.count < 8 }
        client.stop(graceMilliseconds: 0)
        #expect(server.received.count == 8)
        server.stop()
    }

    @Test func `the time limit includes the time in the queue`() async throws {
        let server = LoopbackServer { _ in .silence }
        var limits = ClientLimits()
        limits.perHost = 1
        (limits.patience, limits.hungAfter) = (.hours(1), .hours(1))
        let client = HTTPClient(limits: limits)
        let first = Task { try? await client.send(Self.post(server.url())) }
        try await pollWhile { server.received.isEmpty }
        let failure = await #expect(throws: TransportFailure.self) {
            try await client.send(Self.post(server.url(), timeout: 40))
        }
        #expect(failure?.kind == .timeout && failure?.cause == "context deadline exceeded")
        first.cancel()
        #expect(await first.value == nil)
        #expect(server.received.count == 1)
        client.stop(graceMilliseconds: 0)
        server.stop()
    }

    @Test func `when more hosts have requests than the limit allows, they are served round-robin`() async {
        let servers = (0..<6).map { _ in LoopbackServer { _ in .respond(200) } }
        var limits = ClientLimits()
        (limits.total, limits.hungAfter) = (2, .hours(1))
        let client = HTTPClient(limits: limits)
        var good = 0
        await withTaskGroup(of: Bool.self) { group in
            for number in 0..<600 {
                let url = servers[number % 6].url()
                group.addTask { (try? await client.send(Self.post(url)))?.status == 200 }
            }
            for await isGood in group where isGood { good += 1 }
        }
        #expect(good == 600)
        client.stop(graceMilliseconds: 0)
        for server in servers { server.stop() }
    }

    @Test func `requests beyond the queue limit fail at once, and queued ones can be cancelled`() async {
        let server = LoopbackServer { _ in .silence }
        var limits = ClientLimits()
        limits.perHost = 1
        (limits.patience, limits.hungAfter) = (.hours(1), .hours(1))
        limits.waiting = 2
        let client = HTTPClient(limits: limits)
        let tally = Tally()
        let (ended, announce) = AsyncStream.makeStream(of: String.self)
        var ids: [SendID] = []
        for _ in 0..<4 {
            ids.append(
                client.send(Self.post(server.url())) {
                    tally.count($0)
                    if case .failure(let failure) = $0 { announce.yield(failure.cause) }
                })
        }
        var causes = ended.makeAsyncIterator()
        #expect(await causes.next() == "too many requests are waiting")
        for id in ids { client.cancel(id) }
        var rest: [String?] = []
        for _ in 0..<3 { rest.append(await causes.next()) }
        #expect(rest == Array(repeating: "context canceled", count: 3))
        client.stop(graceMilliseconds: 0)
        #expect(tally.text == "0 0 4")
        server.stop()
    }

    @Test func `clients and files leave no descriptor open`() async throws {
        let server = LoopbackServer { _ in .respond(200) }
        func openFiles() -> Int {
            (0..<8_000).count { fcntl(Int32($0), F_GETFD) >= 0 }
        }
        var counts: [Int] = []
        for _ in 0..<2 {
            for _ in 0..<200 {
                let client = HTTPClient()
                _ = try await client.send(Self.post(server.url()))
                client.stop(graceMilliseconds: 0)
            }
            counts.append(openFiles())
        }
        // Tests that run at the same time open some files; 200 clients that leaked two each would exceed
        // this.
        #expect(counts[1] - counts[0] < 300)
        server.stop()
    }
}
