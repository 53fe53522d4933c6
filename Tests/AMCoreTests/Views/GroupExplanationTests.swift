import AMCore
import AMText
import Testing

/// Explanations of an alert's groups, from scenes in simulated time.
@Suite struct GroupExplanationTests {
    /// The last notification of an integration as text.
    private static func text(_ notification: LastNotification, _ start: Timestamp) -> String {
        var parts = ["\(notification.integration.kind)[\(notification.integration.index)]"]
        if let sent = notification.success {
            let reason = sent.reason?.rawValue ?? "unknown"
            parts.append("sent \((sent.at - start).inSeconds) +\(sent.firing) -\(sent.resolved) \(reason)")
        }
        if let failed = notification.failure {
            parts.append("failed \((failed.at - start).inSeconds) \(failed.text)")
        }
        return parts.joined(separator: " ")
    }

    /// The explanation of all groups of the first alert, as text.
    private static func explanations(_ scene: EngineScene) -> [String] {
        let view = scene.value.view()
        return view.explain(0, at: scene.now.wall).map { group in
            let due = group.dueAt.map { "\(($0 - EngineScene.epoch.wall).inSeconds)" } ?? "now"
            let state = ["unprocessed", "active", "suppressed"][Int(group.state?.rawValue ?? 9)]
            let heads = "\(group.key) \(group.receiver) \(group.alertCount) \(state) \(due) \(group.mutedBy)"
            return ([heads] + group.lastNotifications.map { text($0, EngineScene.epoch.wall) }).joined(
                separator: "; ")
        }
    }

    @Test func `an explanation has the next flush and the last notification`() {
        var scene = EngineScene(.simple(sendResolved: false))
        scene.post(["alertname": "A", "x": "1"], until: 1000)
        var explanations = Self.explanations(scene)
        scene.advance(to: 2)
        explanations += Self.explanations(scene)
        scene.post(["alertname": "A", "x": "2"], until: 4)
        scene.post(["alertname": "A", "x": "3"], until: 1000)
        scene.advance(to: 7)
        explanations += Self.explanations(scene)
        let key = "{}:{alertname=\"A\"}"
        #expect(
            explanations == [
                "\(key) team 1 unprocessed 1.0 []; webhook[0]",
                "\(key) team 1 active 6.0 []; webhook[0] sent 1.0 +1 -0 first notification",
                "\(key) team 2 active 11.0 []; webhook[0] sent 6.0 +2 -0 new alerts added",
            ])
    }

    @Test func `a failure is shown until the next success, which survives a restart`() {
        var scene = EngineScene(.simple(interval: 30))
        scene.respond = { _ in .failed(text: "no", retry: false, reason: .clientError) }
        scene.post(["alertname": "A"], until: 1000)
        scene.advance(to: 2)
        var explanations = Self.explanations(scene)
        scene.respond = { _ in nil }
        scene.advance(to: 32)
        explanations += Self.explanations(scene)
        scene.advance(to: 62)
        explanations += Self.explanations(scene)
        scene.respond = { _ in .delivered(keep: nil) }
        scene.advance(to: 92)
        explanations += Self.explanations(scene)
        scene.restart()
        explanations += Self.explanations(scene)
        let key = "{}:{alertname=\"A\"} team 1"
        #expect(
            explanations == [
                "\(key) active 31.0 []; webhook[0] failed 1.0 no",
                "\(key) active now []; webhook[0] failed 1.0 no",
                "\(key) active now []; webhook[0] failed 61.0 context deadline exceeded",
                "\(key) active 121.0 []; webhook[0] sent 91.0 +1 -0 first notification",
                "\(key) unprocessed 121.0 []; webhook[0] sent 91.0 +1 -0 unknown",
            ])
    }

    @Test func `the time intervals that mute a route are listed`() {
        var settings = Settings.simple { route in
            route.activeTimeIntervals = ["never", "always"]
            route.muteTimeIntervals = ["always", "never"]
        }
        let always = TimeInterval()
        var never = TimeInterval()
        never.years = [TimeInterval.Range(begin: 1970, end: 1970)]
        settings.timeIntervals = [
            NamedTimeInterval(name: "always", elements: [never, always]),
            NamedTimeInterval(name: "never", elements: [never]),
        ]
        var route = settings.route
        let muted = settings.intervals(muting: route, at: EngineScene.epoch.wall)
        route.activeTimeIntervals = ["never"]
        let outside = settings.intervals(muting: route, at: EngineScene.epoch.wall)
        route.activeTimeIntervals = []
        route.muteTimeIntervals = ["never", "missing"]
        let free = settings.intervals(muting: route, at: EngineScene.epoch.wall)
        #expect([muted, outside, free] == [["always"], ["never"], []])
    }
}
