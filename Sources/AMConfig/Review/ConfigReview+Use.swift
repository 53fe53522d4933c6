internal import AMModel
internal import AMText

extension ConfigReview {
    /// Finds receivers and time intervals that no route names.
    mutating func reviewUse() {
        let announcing = settings.schedules.filter { !$0.announce.isEmpty }
        var receivers = Set(
            announcing.flatMap { [$0.name] + $0.participants + $0.announce }.map { Array($0.utf8) })
        let rotations = written.document.receivers.flatMap { $0.rotations ?? [] }
        var intervals = Set(rotations.flatMap(\.activeTimeIntervals).map { Array($0.utf8) })
        walk(settings.route, at: ConfigPath().key("route")) { route, _ in
            for name in route.receiverNames(settings.schedules) { receivers.insert(Array(name.utf8)) }
            for name in route.muteTimeIntervals + route.activeTimeIntervals {
                intervals.insert(Array(name.utf8))
            }
        }
        for (index, receiver) in written.document.receivers.enumerated()
        where !receivers.contains(Array(receiver.name.utf8)) {
            add(
                .warning, "receiver-unused", at: ConfigPath().key("receivers").index(index),
                "no route names receiver \(Quote.quote(receiver.name))",
                suggestion: "Give it a route, or remove it.")
        }
        for (key, list) in namedIntervals {
            for (index, interval) in list.enumerated() where !intervals.contains(Array(interval.name.utf8)) {
                add(
                    .warning, "interval-unused", at: ConfigPath().key(key).index(index),
                    "no route names time interval \(Quote.quote(interval.name))",
                    suggestion: "Name it in mute_time_intervals or active_time_intervals of a route, or "
                        + "remove it.")
            }
        }
    }

    /// The named intervals, by the top-level key that declares them.
    var namedIntervals: [(key: String, list: [NamedTimeInterval])] {
        let document = written.document
        return [
            ("mute_time_intervals", document.muteTimeIntervals.map(\.interval)),
            ("time_intervals", document.timeIntervals.map(\.interval)),
        ]
    }

    /// Visits all routes, each before its children.
    func walk(_ route: Route, at path: ConfigPath, _ visit: (Route, ConfigPath) -> Void) {
        visit(route, path)
        for (index, child) in route.children.enumerated() {
            walk(child, at: path.key("routes").index(index), visit)
        }
    }
}
