import AMText
import Synchronization
import Testing

@testable import AMServer

struct ReaderYieldTests {
    /// Reads for 150 ms in steps of 10 µs, beside a thread that takes the core for some time whenever it can.
    private func read(besideMicroseconds other: Int64) -> (offers: Int, milliseconds: Int64) {
        let state = Mutex((now: Int64(0), offers: 0))
        let reader = ReaderYield {
            SteadyTime(nanoseconds: state.withLock { $0.now })
        } offerCore: {
            state.withLock { $0 = ($0.now + 1000 * other, $0.offers + 1) }
        }
        for _ in 0..<15_000 {
            state.withLock { $0.now += 10_000 }
            reader.pause()
        }
        return state.withLock { ($0.offers, $0.now / 1_000_000) }
    }

    @Test(arguments: [0, 300] as [Int64]) func `short work gets the core every 150 µs`(other: Int64) {
        #expect(read(besideMicroseconds: other).offers == 1000)
    }

    @Test func `a busy process gets half of the time`() {
        #expect(295...305 ~= read(besideMicroseconds: 4000).milliseconds)
    }
}
