import AMTesting
import AMText
import Testing

@testable import AMHTTPClient

@Suite(.exclusive) struct ConnectionGateTests {
    private var gate = ConnectionGate(ClientLimits())

    private func time(_ milliseconds: Int64) -> SteadyTime {
        SteadyTime(nanoseconds: 0) + .milliseconds(milliseconds)
    }

    private func ticket(_ number: Int, to origin: String = "far") -> ConnectionGate.Ticket {
        ConnectionGate.Ticket(
            id: SendID(number: UInt64(number)),
            destination: ConnectionDestination(origin: origin, connectionKey: 0), arrival: time(0))
    }

    /// Returns the requests that pass at once.
    private mutating func add(_ numbers: Range<Int>, to origin: String = "far") -> [Int] {
        numbers.filter { !gate.hold(ticket($0, to: origin)) }
    }

    private mutating func due(at milliseconds: Int64) -> [Int] {
        gate.takeDue(at: time(milliseconds)).map { Int($0.id.number) }
    }

    private mutating func holdAgain(_ number: Int, at milliseconds: Int64, dialing: UInt64?) -> Bool {
        gate.remove(ticket(number))
        return gate.holdAgain(ticket(number), at: time(milliseconds)) { $0.number == dialing }
    }

    @Test mutating func `eight requests pass each second, and none waits longer than three`() {
        #expect(add(0..<100) == Array(0..<8))
        #expect(add(100..<101, to: "other") == [100])
        #expect(gate.dueAt == time(1_000))
        #expect(due(at: 999) == [])
        #expect(due(at: 1_000) == Array(8..<16))
        #expect(due(at: 2_500) == Array(16..<24))
        #expect(gate.dueAt == time(3_000))
        #expect(due(at: 3_000) == Array(24..<100))
        #expect(gate.dueAt == nil)
    }

    @Test mutating func `a request that leaves lets the next one pass`() {
        _ = add(0..<12)
        for number in [3, 3, 8] { gate.remove(ticket(number)) }
        #expect(add(12..<13) == [])
        #expect(due(at: 1) == [9])
    }

    @Test mutating func `opening releases the requests of one destination`() {
        _ = add(0..<20) + add(20..<40, to: "other")
        gate.open(ticket(0).destination)
        #expect(due(at: 1) == Array(8..<20))
    }

    @Test mutating func `a request waits again only for a handshake that still counts`() {
        _ = add(0..<10)
        let held = [
            holdAgain(7, at: 1, dialing: nil), holdAgain(6, at: 1_000, dialing: 0),
            holdAgain(5, at: 1, dialing: 0),
        ]
        #expect(held == [false, false, true])
        #expect(due(at: 999) == [])
        #expect(due(at: 1_000) == [5, 8, 9])
    }
}
