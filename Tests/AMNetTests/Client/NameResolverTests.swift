import AMBytes
import AMMessages
import AMSystem
import AMTesting
import AMText
import Synchronization
import Testing

@testable import AMHTTPClient

extension NameResolver {
    /// Keeps a test independent of the machine's name servers.
    static var withoutHosts: NameResolver { NameResolver { .failure("lookup \($0): no such host") } }
}

/// Which results of lookups are kept, and for how long.
@Suite(.exclusive) struct NameResolverTests {
    private final class Cell<Value: Sendable>: Sendable {
        let value: Mutex<Value>
        init(_ value: Value) { self.value = Mutex(value) }
    }

    private let time = Cell(SteadyTime(nanoseconds: 0))
    private let results = BlockingQueue<NameLookup.Found>()
    private let resolver: NameResolver
    private let old = NameLookup.Found.addresses(["10.0.0.1"].compactMap { IPAddress(literal: $0) })
    private let new = NameLookup.Found.addresses(["10.0.0.2"].compactMap { IPAddress(literal: $0) })

    init() {
        resolver = NameResolver(
            clock: { [time] in time.value.withLock { $0 } },
            lookUp: { [results] _ in results.take(within: 120_000) ?? .failure("no answer") })
    }

    private func advance(_ seconds: Int64) { time.value.withLock { $0 = $0 + .seconds(seconds) } }

    /// Runs one lookup to its end. Returns the result that its caller got without waiting, if any.
    private func lookUp(
        _ outcome: NameLookup.Found, taking seconds: Int64, timeout: Int64 = 5, joinedWith other: Int64 = 30
    ) async throws -> NameLookup.Found? {
        let now = time.value.withLock { $0 }
        let result = Cell<NameLookup.Found?>(nil)
        resolver.resolve("a.test", by: now + .seconds(timeout)).observe { found in
            result.value.withLock { $0 = found }
        }
        let immediate = result.value.withLock { $0 }
        #expect(resolver.join("a.test", by: now + .seconds(other)), "each use looks the name up")
        advance(seconds)
        results.put(outcome)
        try await pollWhile { resolver.join("a.test", by: now + .seconds(other)) }
        return immediate
    }

    @Test(arguments: [0, 4] as [Int64])
    func `a result that arrives in time is not kept`(seconds: Int64) async throws {
        _ = try await lookUp(old, taking: seconds)
        #expect(try await lookUp(new, taking: 0) == nil)
    }

    @Test(arguments: [119, 120] as [Int64])
    func `a result that is late for any caller is kept for two minutes`(pause: Int64) async throws {
        _ = try await lookUp(old, taking: 6, timeout: 30, joinedWith: 5)
        advance(pause)
        let found = try await lookUp(new, taking: 0)
        #expect(found == (pause < 120 ? old : nil))
    }

    @Test func `a late result follows the name while lookups are slow, and ends when they are fast`()
        async throws
    {
        _ = try await lookUp(old, taking: 6)
        #expect(try await lookUp(new, taking: 6, timeout: 30) == old)
        #expect(try await lookUp(new, taking: 0) == new)
        #expect(try await lookUp(new, taking: 0) == nil)
    }

    @Test func `a late result outlasts a DNS outage, but not the removal of its name`() async throws {
        _ = try await lookUp(old, taking: 6)
        #expect(try await lookUp(.failure("lookup a.test: i/o timeout"), taking: 20) == old)
        #expect(try await lookUp(.failure("lookup a.test: no such host"), taking: 6) == old)
        #expect(try await lookUp(new, taking: 0) == nil)
    }

    @Test func `expired entries do not accumulate`() {
        var table = ExpiringTable<Int64, Bool>(lifetime: GoDuration(nanoseconds: 10))
        for step: Int64 in 0..<1_000 { table.set(true, for: step, at: SteadyTime(nanoseconds: step)) }
        #expect(table.count <= 20)
    }
}
