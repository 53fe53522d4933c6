import AMCore
import AMText

/// The engine of one node with a clock that jumps from event to event, and without a journal.
struct SimulatedEngine {
    private(set) var value: Alertmanager
    private(set) var now: Now
    private var wakeAt: SteadyTime?

    init(_ settings: Settings, dialect: MatcherDialect, at start: Timestamp) {
        now = Now(wall: start, steady: SteadyTime(nanoseconds: 1_000_000_000))
        var options = EngineOptions(dispatchAt: now.steady)
        options.dialect = dialect
        options.logLevel = .error
        // Without a journal, these periodic writes have no use.
        options.limits.aliveInterval = .hours(24 * 365)
        options.limits.refreshLag = .hours(24 * 365)
        value = Alertmanager(
            options: options, settings: settings, randomSource: SeededRandom(seed: 5), now: now)
        wakeAt = now.steady
    }

    /// When the engine needs its next turn, or nil if it only waits for input.
    var nextTimer: Timestamp? { wakeAt.map { max(now.wall, now.wall + ($0 - now.steady)) } }

    mutating func advance(to moment: Timestamp) {
        now = Now(wall: moment, steady: now.steady + (moment - now.wall))
    }

    /// Runs one turn.
    /// - Returns: The notifications whose outcomes the engine awaits, and the requests that it has rejected.
    mutating func turn(
        _ inputs: [Input]
    ) -> (notifications: [Notification], rejections: [(request: RequestID, text: String)]) {
        let turn = value.turn(inputs, at: now)
        wakeAt = turn.wakeAt
        var notifications: [Notification] = []
        var cancelled: Set<DeliveryID> = []
        var rejections: [(request: RequestID, text: String)] = []
        for effect in turn.effects {
            switch effect {
            case .deliver(let notification): notifications.append(notification)
            case .cancel(let id): cancelled.insert(id)
            case .reply(let request, .refused(let text)): rejections.append((request, text))
            default: break
            }
        }
        notifications.removeAll { cancelled.contains($0.id) }
        return (notifications, rejections)
    }
}
