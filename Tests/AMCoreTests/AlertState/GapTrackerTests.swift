import AMText
import Testing

@testable import AMCore

@Suite struct GapTrackerTests {
    private func time(_ seconds: Int64) -> Timestamp { EngineScene.epoch.wall + .seconds(seconds) }

    private func tracker(grace: GoDuration = .zero) -> GapTracker {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.resolveGrace = grace
        return GapTracker(at: Now(wall: time(0), steady: EngineScene.epoch.steady), .simple(), options)
    }

    /// The window takes 135 s.
    @Test func `standstills at most double the resend window although the clock was set back`() {
        var tracker = tracker()
        tracker.keepGapsInPast(at: time(-7200))
        for begin: Int64 in [-7130, -7030] {
            tracker.add(Gap(begin: time(begin), end: time(begin + 30), resolveTimeout: .minutes(5)))
        }
        #expect(tracker.awaitsSenders(at: time(-7200 + 269)))
        #expect(!tracker.awaitsSenders(at: time(-7200 + 270)))
    }

    @Test(arguments: [[10, 300], [300, 10]] as [[Int64]])
    func `one peer that has supplied all alerts in their grace is enough`(completeFrom: [Int64]) {
        var tracker = tracker(grace: .minutes(10))
        #expect(tracker.mayLackUnconfirmedAlerts(at: time(20)))
        for second in completeFrom { tracker.recordTransfer(completeFrom: time(second)) }
        #expect(!tracker.mayLackUnconfirmedAlerts(at: time(20)))
    }
}
