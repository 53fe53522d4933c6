import AMCore
import AMTesting
import AMText
import Testing

extension Settings {
    /// The same, with a call of `receiver` that waits this long.
    func calling(_ receiver: String, after seconds: Int64) -> Settings {
        var (settings, call) = (self, IntegrationRef(kind: "call", index: 0, sendResolved: false))
        call.after = .seconds(seconds)
        for i in receivers.indices where receivers[i].name == receiver {
            settings.receivers[i].integrations.append(call)
        }
        return settings
    }

    /// The same, muted from second 60 to 300.
    var withBreak: Settings {
        var (settings, minutes) = (self, TimeInterval())
        minutes.times = [.init(begin: 481, end: 485)]
        settings.timeIntervals = [NamedTimeInterval(name: "break", elements: [minutes])]
        settings.route.muteTimeIntervals = ["break"]
        return settings
    }

    /// The same, with two child routes that take every alert.
    func twoRoutes(_ change: (inout Route, inout Route) -> Void) -> Settings {
        var (settings, first, second) = (self, route, route)
        first.continues = true
        change(&first, &second)
        settings.route.children = [first, second]
        return settings
    }
}

extension EngineScene {
    /// Advances the time. Returns the seconds of the attempts to notify a receiver or an integration.
    mutating func times(of name: String, until end: Double) -> [Int] {
        advance(to: end)
        return notifications.filter { [$1.receiver, $1.integration.kind].contains(name) }.map { Int($0.at) }
    }

    mutating func mergeLog(of peer: EngineScene) {
        let state = ClusterSnapshot(silences: [], entries: Array(peer.disk.logEntries.values))
        turn([.mesh(PeerState(decoding: state.encoded()), isJoin: true)])
    }

    mutating func hang(_ name: String) {
        respond = { [$0.receiver, IntegrationID($0).name].contains(name) ? nil : .delivered(keep: nil) }
    }

    mutating func reject(_ name: String) {
        respond = {
            [$0.receiver, IntegrationID($0).name].contains(name)
                ? .failed(text: "no", retry: false, reason: .clientError) : .delivered(keep: nil)
        }
    }
}

extension ClusterScene {
    /// Advances the time. Returns the seconds of all nodes' attempts to notify a receiver.
    mutating func times(of name: String, until end: Double) -> [Int] {
        run(to: end)
        return notifications.filter { $0.notification.receiver == name }.map { Int($0.at) }
    }
}
