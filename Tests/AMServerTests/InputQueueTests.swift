import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

@testable import AMServer

/// The inputs that wait for the engine.
@Suite(.exclusive) struct InputQueueTests {
    private static func alerts(_ names: some Sequence<Int>, _ number: UInt64) -> Input {
        let all = names.map { PlainAlert(labels: LabelSet([Label("a", "\($0)")])) }
        return .alerts(AlertBatch(alerts: all, now: .epoch), RequestID(number: number))
    }

    /// A short text for each input.
    private static func texts(_ inputs: [Input]) -> [String] {
        inputs.map { input in
            switch input {
            case .alerts(let intake, let request):
                "\(request.number): \(intake.alerts.count)\(intake.isContinued ? "…" : "")"
            case .gossip: "gossip"
            case .stop: "stop"
            default: "other"
            }
        }
    }

    @Test func `inputs of the cluster come first and never wait for more than one turn`() {
        var queue = InputQueue()
        for number in 1...6 { queue.put(Self.alerts(0..<1000, UInt64(number))) }
        queue.put(.stop)
        queue.put(.gossip(.wake))
        let count = queue.count
        let first = Self.texts(queue.next(withPart: true))
        let handedOut = queue.handedOut
        queue.put(.gossip(.wake))
        let second = Self.texts(queue.next(withPart: true))
        #expect(count == 8 && handedOut == 5 && queue.accepted == 6 && queue.handedOut == 6)
        #expect(first == ["gossip", "1: 1000", "2: 1000", "3: 1000", "4: 1000", "5: 1000"])
        #expect(second == ["gossip", "6: 1000", "stop"])
        #expect(queue.count == 0 && !queue.isReady(withPart: true))
        #expect(queue.next(withPart: true).isEmpty)
    }

    @Test func `a large request is taken in parts, with others between them`() {
        var queue = InputQueue()
        queue.put(Self.alerts(0..<2500, 1))
        var turns: [[String]] = []
        for number in 2...7 {
            queue.put(Self.alerts([10_000 + number], UInt64(number)))
            turns.append(Self.texts(queue.next(withPart: true)))
        }
        // None waits for more than one part, nor does the large request for more than one turn of others.
        #expect(
            turns == [["2: 1"], ["1: 1024…"], ["3: 1", "4: 1"], ["1: 1024…"], ["5: 1", "6: 1"], ["1: 452"]])
        #expect(Self.texts(queue.next(withPart: true)) == ["7: 1"])
        #expect(!queue.isReady(withPart: true))
    }

    @Test func `while the disk is behind, everything but large requests is taken`() {
        var queue = InputQueue()
        queue.put(Self.alerts(0..<2000, 1))
        queue.put(.stop)
        let isReady = (queue.isReady(withPart: false), queue.isReady(withPart: true))
        queue.put(.wake)
        let first = Self.texts(queue.next(withPart: false))
        let rest = (0..<2).map { _ in Self.texts(queue.next(withPart: true)) }
        #expect(isReady == (false, true) && first == ["other"])
        #expect(rest == [["1: 1024…"], ["1: 976", "stop"]])
    }

    @Test func `a request does not overtake a large one that has the same alerts`() {
        var queue = InputQueue()
        queue.put(Self.alerts(0..<2000, 1))
        queue.put(Self.alerts([1999], 2))
        // It waits for the request before it, which has the same alert, and so for the large one.
        queue.put(Self.alerts([1999, 5000], 3))
        queue.put(Self.alerts([5000], 4))
        queue.put(Self.alerts([5001], 5))
        let first = Self.texts(queue.next(withPart: true))
        let second = Self.texts(queue.next(withPart: true))
        // An alert that was handed out already is no reason to wait.
        queue.put(Self.alerts([7], 6))
        let third = Self.texts(queue.next(withPart: true))
        let fourth = Self.texts(queue.next(withPart: true))
        #expect(first == ["5: 1"] && second == ["1: 1024…"] && third == ["6: 1"] && fourth == ["1: 976"])
        #expect(Self.texts(queue.next(withPart: true)) == ["2: 1", "3: 2", "4: 1"] && queue.count == 0)
    }

    /// Many alerts, created once.
    private static let many = AlertBatch(
        alerts: (0..<4000).map { PlainAlert(labels: LabelSet([Label("a", "\($0)")])) }, now: .epoch)

    @Test(arguments: 0..<20)
    func `updates of an alert keep their order, and none is lost`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var queue = InputQueue()
        var put: [Fingerprint: [UInt64]] = [:]
        var taken: [Fingerprint: [UInt64]] = [:]
        var completed: [UInt64] = []
        func take() {
            for input in queue.next(withPart: Bool.random(using: &random)) {
                guard case .alerts(let intake, let request) = input else { continue }
                for alert in intake.alerts { taken[alert.fingerprint, default: []].append(request.number) }
                if !intake.isContinued { completed.append(request.number) }
            }
        }
        for number in 1...20 as ClosedRange<UInt64> {
            let isLarge = Int.random(in: 0..<4, using: &random) == 0
            let from = Int.random(in: 0..<2000, using: &random)
            let count =
                isLarge
                ? Int.random(in: 1025..<2000, using: &random) : Int.random(in: 1..<200, using: &random)
            var intake = Self.many
            intake.alerts = Array(intake.alerts[from..<(from + count)])
            for alert in intake.alerts { put[alert.fingerprint, default: []].append(number) }
            queue.put(.alerts(intake, RequestID(number: number)))
            while Int.random(in: 0..<3, using: &random) == 0 { take() }
        }
        while queue.count > 0 { take() }
        #expect(taken == put && completed.sorted() == Array(1...20))
    }
}
