internal import AMModel
internal import AMText

extension ConfigReview {
    /// Finds rotations that are never in effect, and escalation steps that child routes do not inherit.
    mutating func reviewOnCall() {
        for schedule in settings.schedules { reviewOrder(of: schedule) }
        var without: [ConfigPath] = []
        walk(settings.route, at: ConfigPath().key("route")) { route, path in
            guard !route.escalation.isEmpty else { return }
            for (index, child) in route.children.enumerated()
            where child.escalation.isEmpty && child.receiver.sameBytes(as: route.receiver) {
                without.append(path.key("routes").index(index))
            }
        }
        // An explicit `escalate: []` shows that this is intended.
        for path in without where written.locations.location(of: path.key("escalate")) == nil {
            add(
                .note, "escalation-not-inherited", at: path,
                "this route has the receiver of its parent, but not its escalation steps",
                suggestion:
                    "Repeat escalate here if its alerts are to be escalated, or move it to the receiver.")
        }
    }

    /// Finds a rotation below one without time intervals. It applies only until that one starts.
    private mutating func reviewOrder(of schedule: Schedule) {
        let rotations: [Rotation] = schedule.rotations
        func cover(of index: Int, by moment: Timestamp) -> Int? {
            rotations[..<index].firstIndex {
                $0.intervals == nil && ($0.start.day == 0 || $0.startsAt <= moment)
            }
        }
        for index in rotations.indices {
            guard let above = cover(of: index, by: rotations[index].startsAt) else { continue }
            return add(
                .warning, "shift-unreachable", at: path(ofRotation: index, in: schedule),
                "this rotation never applies: \(describeWithLine(path(ofRotation: above, in: schedule))) comes first and always does",
                suggestion: "Put rotations with active_time_intervals or a later start first.")
        }
        guard let now = options.now, let above = cover(of: rotations.count - 1, by: now) else { return }
        add(
            .note, "shift-unreachable", at: path(ofRotation: above + 1, in: schedule),
            "this rotation no longer applies: \(describeWithLine(path(ofRotation: above, in: schedule))) has replaced it",
            suggestion: "Delete it.")
    }

    /// Finds steps on a receiver that alerts reach only as a participant or through a step, which ignores them.
    mutating func reviewStepsWithoutRoute() {
        var routed: Set<[UInt8]> = []
        walk(settings.route, at: ConfigPath().key("route")) { route, _ in
            routed.insert(Array(route.receiver.utf8))
        }
        for (index, receiver) in written.document.receivers.enumerated()
        where !receiver.escalation.isEmpty && !routed.contains(Array(receiver.name.utf8)) {
            add(
                .note, "escalation-without-route",
                at: ConfigPath().key("receivers").index(index).key("escalate"),
                "these steps apply only to manual pages: \(Quote.quote(receiver.name)) is no route's receiver",
                suggestion: "For alerts, list all steps on the route or on its receiver. "
                    + "Their times all count from the first page.")
        }
    }
}
