import AMHTTPClient
import AMSystem
import AMTesting
import AMText
import Testing

@testable import AMNet

/// How file descriptors are divided, and what is reported when they run out.
@Suite(.exclusive) struct DescriptorTests {
    @Test(arguments: [false, true]) func `the shares do not exceed the total, and none is empty`(
        hasPeers: Bool
    ) {
        var faults: [String] = []
        var before = 0
        for descriptors in [64, 100, 256, 1_000, 1_024, 4_096, 20_000, 65_536, 524_288, 1 << 30] {
            let budget = DescriptorBudget(descriptors: descriptors, hasPeers: hasPeers)
            let outgoing = 2 * budget.requests + 2 * budget.mails
            let all = budget.files + budget.peers + outgoing + budget.clients
            if all > descriptors { faults.append("\(descriptors): \(all) are given away") }
            if min(budget.files, budget.requests, budget.mails, budget.clients) < 1 {
                faults.append("\(descriptors): \(budget)")
            }
            if budget.clients < before { faults.append("\(descriptors): fewer clients than with less") }
            before = budget.clients
            let limits = budget.clientLimits
            if limits.perHost * 8 > max(limits.total, 8) {
                faults.append("\(descriptors): one host takes all")
            }
        }
        #expect(faults == [])
        #expect(DescriptorBudget(descriptors: 1 << 20, hasPeers: true).clientLimits.total == 2_048)
        #expect(DescriptorBudget(descriptors: DescriptorBudget.recommended, hasPeers: true).mails == 2_048)
    }

    @Test func `a repeated event is reported at once, then once a minute with its count`() {
        var notice = RepeatedNotice()
        let begin = ContinuousClock.now
        var reported: [Int] = []
        for millisecond in 0..<150_000 {
            if let times = notice.recordEvent(at: begin + .milliseconds(millisecond)) {
                reported.append(times)
            }
        }
        #expect(reported == [1, 60_000, 60_000])
    }

    @Test func `a mail does not wait for connections that hang`() async {
        let slots = ConnectionSlots(total: 12, perHost: 1)
        for _ in 0..<8 {
            _ = await slots.enter(owner: "a", host: "h", until: SystemClock.steady() + .minutes(1))
        }
        #expect(slots.open == 8)
    }

    @Test func `a task gets no connection slot after its time or its cancellation`() async throws {
        let slots = ConnectionSlots(total: 1, perHost: 1)
        let never = SystemClock.steady() + .hours(1)
        let first = try #require(await slots.enter(owner: "a", host: "h", until: never))
        let cancelled = Task { await slots.enter(owner: "a", host: "h", until: never) }
        let patient = Task { await slots.enter(owner: "a", host: "h", until: never) }
        #expect(await slots.enter(owner: "a", host: "h", until: SystemClock.steady()) == nil)
        cancelled.cancel()
        #expect(await cancelled.value == nil)
        slots.leave(first)
        let second = try #require(await patient.value)
        slots.leave(second)
        #expect(slots.open == 0)
    }
}
