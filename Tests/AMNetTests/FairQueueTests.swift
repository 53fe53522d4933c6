import AMTesting
import AMText
import Testing

@testable import AMHTTPClient

/// Which requests start while others hang.
@Suite(.exclusive) struct FairQueueTests {
    /// Adds requests that never end. Returns how many requests started.
    @discardableResult
    private func hang(_ count: Int, _ owner: String, at host: String, in queue: FairQueue<String>) -> Int {
        for _ in 0..<count { _ = queue.add(owner, owner: owner, host: host, at: at(0)) }
        var started = 0
        while queue.next(at: at(0)) != nil { started += 1 }
        return started
    }

    private func at(_ milliseconds: Int) -> SteadyTime {
        SteadyTime(nanoseconds: Int64(milliseconds) * 1_000_000)
    }

    @Test func `requests wait for their share only briefly, and other owners keep theirs`() {
        let queue = FairQueue<String>(total: 2_048, perHost: 64)
        #expect(hang(1_000, "tickets", at: "gateway", in: queue) == 64)
        #expect(queue.dueAt == at(50) && queue.overdue(at: at(49)).isEmpty)
        #expect(queue.overdue(at: at(50)).count == 936 && queue.dueAt == nil)
        hang(5_000, "tickets", at: "gateway", in: queue)
        while let due = queue.dueAt { _ = queue.overdue(at: due) }
        #expect(queue.running == 1_365 && hang(100, "pager", at: "other", in: queue) == 64)
    }

    /// Plays a burst of as many requests as the engine allows, to a host that responds after `milliseconds`.
    /// - Returns: When the last request starts, and the most that are in progress at a time.
    private func burst(respondingAfter milliseconds: Int) -> (lastStart: Int, peak: Int) {
        let limits = ClientLimits()
        let queue = FairQueue<Int>(total: limits.total, perHost: limits.perHost, patience: limits.patience)
        let tickets = (0..<256).compactMap { queue.add($0, owner: "team", host: "gateway", at: at(0)) }
        var started: [[Int]] = []
        var peak = 0
        while queue.waiting > 0 {
            let now = started.count
            if now >= milliseconds {
                for number in started[now - milliseconds] { queue.remove(tickets[number]) }
            }
            started.append(Array(AnyIterator { queue.next(at: at(now)) }) + queue.overdue(at: at(now)))
            peak = max(peak, queue.running)
        }
        return (started.count - 1, peak)
    }

    @Test(arguments: [1, 20, 60, 100, 200, 5_000])
    func `a burst has left after 50 ms, whatever the response time of its host`(milliseconds: Int) {
        #expect(burst(respondingAfter: milliseconds).lastStart <= 50)
    }

    @Test(arguments: [1, 5, 15])
    func `a burst to a quick host stays within the share`(milliseconds: Int) {
        #expect(burst(respondingAfter: milliseconds).peak == 64)
    }

    @Test
    func `behind thousands that hang the newest starts within a second, and the next with its response`()
        throws
    {
        let queue = FairQueue<String>(total: 2_048, perHost: 64)
        hang(3_000, "pager", at: "gateway", in: queue)
        #expect(queue.overdue(at: at(50)).count == 961)
        let tickets = ["a", "b"].map { queue.add($0, owner: "pager", host: "gateway", at: at(900)) }
        #expect(queue.dueAt == at(1_050) && queue.overdue(at: at(1_050)) == ["b"])
        queue.remove(try #require(tickets[1]))
        #expect(queue.overdue(at: at(1_060)) == ["a"])
    }

    /// Plays a queue in which nothing is answered. Returns what started, and what was given up.
    private func play(_ queue: FairQueue<String>, seconds: Range<Int>) -> (started: [String], hung: [String])
    {
        var (started, givenUp) = ([String](), [String]())
        for now in seconds.map({ at($0 * 1_000) }) {
            started += Array(AnyIterator { queue.next(at: now) }) + queue.overdue(at: now)
            while let (hung, next) = queue.displace(at: now) {
                givenUp.append(hung)
                started.append(next)
            }
        }
        return (started, givenUp)
    }

    @Test(arguments: [1, 2, 6, 114, 504], [1, 3, 150])
    func `requests that hang leave room for a new page at any limit`(total: Int, owners: Int) {
        let queue = FairQueue<String>(total: total, perHost: max(total / 8, 1))
        for number in 0..<total { hang(1, "team \(number % owners)", at: "gateway", in: queue) }
        _ = play(queue, seconds: 0..<300)
        for (second, owner) in [(300, "team 0"), (330, "pager")] {
            _ = queue.add("page", owner: owner, host: "gateway", at: at(second * 1_000))
            #expect(play(queue, seconds: second..<second + 2).started == ["page"])
            #expect(queue.running <= total)
        }
    }

    @Test func `a storm gives up neither young requests, nor its older half, nor those of others`() {
        let queue = FairQueue<String>(total: 12, perHost: 4)
        hang(1, "pager", at: "other", in: queue)
        for number in 0..<100 { _ = queue.add("\(number)", owner: "chat", host: "gateway", at: at(0)) }
        #expect(play(queue, seconds: 0..<10).hung == [])
        let hung = play(queue, seconds: 10..<100).hung
        #expect(hung.first == "3" && Set(hung).isDisjoint(with: ["pager", "0", "1", "2"]))
    }

    @Test func `with room for one request, each gets more time than the one that it has displaced`() {
        let queue = FairQueue<String>(total: 1, perHost: 1)
        hang(9, "pager", at: "gateway", in: queue)
        #expect((0..<99).filter { !play(queue, seconds: $0..<$0 + 1).hung.isEmpty } == [10, 30, 60])
    }

    @Test func `a few handshakes begin at a time, hung ones give way, and other owners do not wait`() {
        var queue = HandshakeQueue<Int>(ClientLimits())
        func begin(_ milliseconds: Int) -> [Int] { Array(AnyIterator { queue.next(at: at(milliseconds)) }) }
        let tickets = (0..<100).map { queue.add($0, owner: "chat", host: "gateway") }
        #expect(begin(0) == Array(0..<8))
        queue.remove(tickets[3])
        #expect(begin(5) == [8])
        #expect(queue.dueAt == at(20))
        #expect(begin(20) == Array(9..<16))
        _ = queue.add(100, owner: "pager", host: "gateway")
        #expect(begin(21) == [100])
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
        let queue = FairQueue<String>(total: 16, perHost: 2, maxWaiting: 10)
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
        let queue = FairQueue<Int>(total: total, perHost: 4, hungAfter: .milliseconds(300))
        var tickets: [Int: FairQueue<Int>.Ticket] = [:]
        var running: [Int] = []
        var faults: [String] = []
        var now = at(0)
        func start() {
            now = now + .milliseconds(20)
            var started = Array(AnyIterator { queue.next(at: now) }) + queue.overdue(at: now)
            while let (hung, next) = queue.displace(at: now) {
                if !running.contains(hung) { faults.append("\(hung) was displaced") }
                end(hung)
                started.append(next)
            }
            for number in started {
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
