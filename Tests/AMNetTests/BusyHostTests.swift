import AMTesting
import AMText
import Testing

@testable import AMHTTPClient

/// How `FairQueue` treats a host that reports its responses, with the limits of email.
@Suite(.exclusive) struct BusyHostTests {
    /// A queue and its relay, in steps of one second. The relay greets at once.
    private final class Storm {
        let queue: FairQueue<Int>
        private var tickets: [FairQueue<Int>.Ticket?] = []
        /// The open sessions, the oldest first.
        private(set) var open: [(email: Int, since: Int)] = []
        private(set) var evicted = 0
        private(set) var second = 0
        private var now: SteadyTime { SteadyTime(nanoseconds: 0) + .seconds(Int64(second)) }

        init(total: Int) {
            queue = FairQueue(
                total: total, perHost: min(total / 4, 64), perBusyHost: 64, patience: .zero,
                hungAfter: .minutes(1))
        }

        func add(_ count: Int, owners: [String] = ["team"], host: String = "relay") {
            for i in 0..<count {
                tickets.append(queue.add(tickets.count, owner: owners[i % owners.count], host: host, at: now))
            }
            advance()
        }

        /// - Parameter confirmed: Chooses the sessions that the relay confirms in each second.
        func play(until end: Int, _ confirmed: ([(email: Int, since: Int)]) -> [Int] = { _ in [] }) {
            while second < end {
                second += 1
                for email in confirmed(open) {
                    guard let ticket = tickets[email] else { continue }
                    queue.recordResponse(to: ticket, isFinal: true, at: now)
                    queue.remove(ticket)
                    open.remove(at: open.firstIndex { $0.email == email } ?? 0)
                    advance()
                }
                advance()
            }
        }

        private func advance() {
            var started = Array(AnyIterator { self.queue.next(at: self.now) }) + queue.overdue(at: now)
            while let (hung, next) = queue.displace(at: now) {
                evicted += 1
                open.removeAll { $0.email == hung }
                started.append(next)
            }
            for email in started {
                open.append((email, second))
                if let ticket = tickets[email] { queue.recordResponse(to: ticket, isFinal: false, at: now) }
            }
        }
    }

    /// The sessions that are open after five minutes time out, and their emails arrive twice. With 256
    /// connections and no reports of responses, those were 128 for one owner and 170 for ten.
    @Test(arguments: [(56, 10), (1_234, 1), (1_234, 10), (2_048, 1), (2_048, 10)])
    func `a busy relay loses no session, and has few left at the deadline`(total: Int, owners: Int) {
        let storm = Storm(total: total)
        storm.add(2_000, owners: (0..<owners).map { "team \($0)" })
        storm.play(until: 300) { $0.prefix(5).map(\.email) }
        #expect(storm.evicted == 0)
        #expect(storm.open.count < 128)
        #expect(storm.open.count + storm.queue.waiting == 500, "The relay was idle.")
    }

    @Test func `a busy relay that also confirms its newest sessions loses none`() {
        let storm = Storm(total: 512)
        storm.add(1_000, owners: (0..<10).map { "team \($0)" })
        storm.play(until: 200) { [$0[0].email, $0[$0.count - 1].email] }
        #expect(storm.evicted == 0)
    }

    @Test func `another integration does not wait behind the emails for a busy relay`() {
        let storm = Storm(total: 512)
        storm.add(1_000)
        storm.play(until: 70) { [$0[0].email] }
        storm.add(1, owners: ["pager"])
        storm.add(100, owners: ["tickets"], host: "other")
        #expect(Set(storm.open.map(\.email)).isSuperset(of: 1_000..<1_033))
    }

    @Test func `a busy relay that stops responding gets new sessions after a minute`() {
        let storm = Storm(total: 512)
        storm.add(1_000)
        storm.play(until: 70) { [$0[0].email] }
        let waiting = storm.queue.waiting
        storm.play(until: 129)
        #expect(storm.queue.waiting == waiting)
        storm.play(until: 130)
        #expect(storm.queue.waiting < waiting)
    }

    @Test func `a late response limits no later storm`() {
        let storm = Storm(total: 2_048)
        storm.add(2)
        storm.play(until: 70)
        storm.play(until: 71) { [$0[0].email] }
        storm.add(1_000)
        #expect(storm.queue.waiting == 0)
    }

    @Test func `a relay that has recovered gets all emails, although the old sessions hang`() {
        let storm = Storm(total: 56)
        storm.add(300, owners: (0..<40).map { "team \($0)" })
        storm.play(until: 20)
        storm.play(until: 120) { $0.filter { $0.since > 20 }.map(\.email) }
        #expect(storm.evicted > 0 && storm.queue.waiting == 0)
    }
}
