import AMTesting
import AMText
import Synchronization
import Testing

@testable import AMServer

/// The limited slots for responses that are generated while they are sent.
@Suite(.exclusive) struct DownloadsTests {
    private final class Scene: Sendable {
        let time = Mutex(SteadyTime(nanoseconds: 0))
        let events = Mutex<Set<String>>([])

        var seen: [String] { events.withLock { $0.sorted() } }

        func add(_ name: String, to downloads: Downloads) -> @Sendable () -> [UInt8]? {
            downloads.add({ [1] }, permit: Permit { self.note("\(name) placed") }) {
                self.note("\(name) aborted")
            }
        }

        private func note(_ event: String) { events.withLock { _ = $0.insert(event) } }
    }

    @Test func `a download keeps its permit only while all slots are taken`() {
        let scene = Scene()
        let downloads = Downloads(slotCount: 1, clock: { scene.time.withLock { $0 } }, startThread: { _ in })
        var open = ["a", "b", "c"].map { scene.add($0, to: downloads) }
        #expect(scene.seen == ["a placed"])
        open.removeFirst()
        #expect(scene.seen == ["a placed", "b placed"])
        #expect(open[0]() == [1])
    }

    @Test func `a stalled download is broken off only when another one needs its slot`() {
        let scene = Scene()
        let downloads = Downloads(slotCount: 2, clock: { scene.time.withLock { $0 } }, startThread: { _ in })
        var open = ["reads", "stalls"].map { scene.add($0, to: downloads) }
        scene.time.withLock { $0 = $0 + Downloads.patience }
        _ = open[0]()
        downloads.abortStalled()
        #expect(scene.seen == ["reads placed", "stalls placed"])
        open.append(scene.add("new", to: downloads))
        downloads.abortStalled()
        #expect(scene.seen == ["new placed", "reads placed", "stalls aborted", "stalls placed"])
        #expect(open[2]() == [1])
    }
}
