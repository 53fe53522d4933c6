import AMCore
import AMText

/// What one configuration does with the recorded alerts and silences. Every delivery succeeds at once, so no
/// message is rendered.
struct ReplayRun {
    /// The notifications in the window by receiver: one for each integration, as the history counts them.
    private(set) var notifications: [String: Int] = [:]
    /// The alerts of the window that a notification has reported as firing.
    private(set) var notified: Set<Fingerprint> = []

    /// - Parameter progress: Called with the fraction of the time that has been replayed.
    init(_ inputs: ReplayInputs, _ settings: Settings, _ dialect: MatcherDialect, progress: (Double) -> Void)
    {
        var settings = settings
        // The history has no beats, but it does have the alerts that missing heartbeats raised.
        settings.heartbeats = []
        var engine = SimulatedEngine(settings, dialect: dialect, at: inputs.start)
        var steps = inputs.steps[...]
        let length = (inputs.end - inputs.start).inSeconds
        while let now = Self.earlier(engine.nextTimer, steps.first?.at), now <= inputs.end {
            engine.advance(to: now)
            var due: [Input] = []
            while let step = steps.first, step.at <= now { due.append(steps.removeFirst().input) }
            repeat {
                let sent = engine.turn(due).notifications
                for notification in sent { count(notification, at: now, inputs) }
                due = sent.map {
                    .delivered(DeliveryOutcome(id: $0.id, result: .delivered(keep: nil), seconds: 0))
                }
            } while !due.isEmpty
            progress((now - inputs.start).inSeconds / length)
        }
        progress(1)
    }

    private static func earlier(_ a: Timestamp?, _ b: Timestamp?) -> Timestamp? {
        if let a, let b { min(a, b) } else { a ?? b }
    }

    private mutating func count(_ notification: Notification, at now: Timestamp, _ inputs: ReplayInputs) {
        for part in notification.parts {
            if inputs.window.contains(now) { notifications[part.receiver, default: 0] += 1 }
            for alert in part.alerts where !alert.isResolved {
                if let since = inputs.alerts[alert.fingerprint], since <= now {
                    notified.insert(alert.fingerprint)
                }
            }
        }
    }
}
