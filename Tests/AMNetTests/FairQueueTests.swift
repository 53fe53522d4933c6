import AMTesting
import AMText
import Testing

@testable import AMHTTPClient

/// Which requests start while others hang.
@Suite struct FairQueueTests {
    /// Adds requests that never end. Returns: how many requests started.
    @discardableResult
    private func hang(_ count: Int, _ owner: String, at host: String, in queue: FairQueue<String>) -> Int {
        for _ in 0..<count { _ = queue.add(owner, owner: owner, host: host, at: at(0)) }
        var started = 0
        while queue.next() != nil { started += 1 }
        return started
    }

    private func at(_ milliseconds: Int) -> SteadyTime {
        SteadyTime(nanoseconds: Int64(milliseconds) * 1_000_000)
    }

    @Test func `requests wait for their share only briefly, and other owners keep theirs`() {
        let queue = FairQueue<String>(total: 2_048, perHost: 64)
        #expect(hang(1_000, "tickets", at: "gateway", in: queue) == 64)
        #expect(queue.dueAt == at(250) && queue.overdue(at: at(249)).isEmpty)
        #expect(queue.overdue(at: at(250)).count == 936 && queue.dueAt == nil)
        hang(5_000, "tickets", at: "gateway", in: queue)
        while let due = queue.dueAt { _ = queue.overdue(at: due) }
        #expect(queue.running == 1_365 && hang(100, "pager", at: "other", in: queue) == 64)
    }

    @Test func `behind thousands that hang the newest starts within a second, and the next with its answer`()
        throws
    {
        let queue = FairQueue<String>(total: 2_048, perHost: 64)
        hang(3_000, "pager", at: "gateway", in: queue)
        #expect(queue.overdue(at: at(250)).count == 961)
        let tickets = ["a", "b"].map { queue.add($0, owner: "pager", host: "gateway", at: at(900)) }
        #expect(queue.dueAt == at(1_250) && queue.overdue(at: at(1_250)) == ["b"])
        queue.remove(try #require(tickets[1]))
        #expect(queue.overdue(at: at(1_260)) == ["a"])
    }

    @Test func `an owner gets its share of a host at which another one hangs`() {
        let queue = FairQueue<String>(total: 2_048, perHost: 64)
        #expect(hang(100, "tickets", at: "gateway", in: queue) == 64)
        #expect(hang(100, "pager", at: "gateway", in: queue) == 32)
    }

    @Test func `hundreds of owners that hang at hosts of their own leave room for one more`() {
        let queue = FairQueue<String>(total: 2_048, perHost: 64)
        for number in 0..<700 { hang(70, "team \(number)", at: "host \(number)", in: queue) }
        #expect(hang(1, "pager", at: "host 0", in: queue) == 1)
    }

    @Test func `the owners of one host do not take the last requests`() {
        let queue = FairQueue<String>(total: 112, perHost: 14)
        for number in 0..<200 { hang(20, "team \(number)", at: "gateway", in: queue) }
        #expect(hang(1, "pager", at: "other", in: queue) == 1)
    }

    @Test func `the hosts of one owner do not take the last requests`() {
        let queue = FairQueue<String>(total: 112, perHost: 14)
        for number in 0..<200 { hang(20, "tickets", at: "host \(number)", in: queue) }
        #expect(hang(1, "pager", at: "host 0", in: queue) == 1)
    }

    @Test func `an owner that fills the queue does not keep others out`() {
        let queue = FairQueue<String>(total: 16, perHost: 2, mostWaiting: 10)
        hang(10, "tickets", at: "gateway", in: queue)
        hang(10, "tickets", at: "gateway", in: queue)
        #expect(queue.waiting == 10)
        #expect(hang(1, "pager", at: "gateway", in: queue) == 1)
    }

    @Test func `owners are served round-robin`() throws {
        let queue = FairQueue<Int>(total: 1, perHost: 1)
        let tickets = ["a", "a", "a", "b", "b", "c"].enumerated().map {
            queue.add($0.offset, owner: $0.element, host: "h")
        }
        var order: [Int] = []
        while let number = queue.next() {
            order.append(number)
            queue.remove(try #require(tickets[number]))
        }
        #expect(order == [0, 3, 5, 1, 4, 2])
    }

    @Test(arguments: [1, 2, 5, 16, 100])
    func `each request starts once or is removed, within the total`(total: Int) throws {
        var random = TestRandom(seed: 0x5EED)
        let queue = FairQueue<Int>(total: total, perHost: 4)
        var tickets: [Int: FairQueue<Int>.Ticket] = [:]
        var running: [Int] = []
        var faults: [String] = []
        var now = at(0)
        func start() {
            now = now + .milliseconds(20)
            for number in Array(AnyIterator { queue.next() }) + queue.overdue(at: now) {
                if tickets[number] == nil || running.contains(number) { faults.append("\(number) started") }
                running.append(number)
            }
            if running.count > total || running.count != queue.running { faults.append("\(running) run") }
        }
        func end(_ number: Int) {
            if let ticket = tickets.removeValue(forKey: number) { queue.remove(ticket) }
            running.removeAll { $0 == number }
        }
        for number in 0..<3_000 {
            let (owner, host) = (Int.random(in: 0..<6, using: &random), Int.random(in: 0..<4, using: &random))
            tickets[number] = queue.add(number, owner: "\(owner)", host: "\(host)", at: now)
            if Bool.random(using: &random), let ended = running.randomElement(using: &random) { end(ended) }
            end(number - Int.random(in: 0..<50, using: &random))
            start()
        }
        while let first = running.first {
            end(first)
            start()
        }
        #expect(faults == [])
        #expect(tickets.isEmpty)
    }
}
