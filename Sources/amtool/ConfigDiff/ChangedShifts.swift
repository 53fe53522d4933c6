import AMClient
import AMCore
import AMText

/// The periods in which the new configuration puts a different participant on call than the old one.
struct ChangedShifts {
    struct Shift {
        /// Nil if the period has already begun.
        var startsAt: Timestamp?
        /// Nil if the period lasts beyond `comparedTime`.
        var endsAt: Timestamp?
        var old: String
        var new: String
    }

    /// The limit on how far ahead shifts are compared.
    private static let comparedTime = GoDuration.hours(366 * 24)

    let receiver: String
    private let now: Timestamp
    /// In order.
    private(set) var shifts: [Shift] = []

    /// Compares the receivers that are in both configurations and have rotations in at least one.
    static func all(from old: Settings, to new: Settings, at now: Timestamp) -> [ChangedShifts] {
        let onCall = Set((old.schedules + new.schedules).map(\.name)).intersection(old.receivers.map(\.name))
        return new.receivers.map(\.name).filter { onCall.contains($0) }
            .map { ChangedShifts(old.asSchedule($0), new.asSchedule($0), at: now) }
            .filter { !$0.shifts.isEmpty }
    }

    private init(_ old: Schedule, _ new: Schedule, at now: Timestamp) {
        receiver = new.name
        self.now = now
        var running: Shift?
        for part in Schedule.divide(now..<now + Self.comparedTime, by: [old, new]) {
            let at = part.lowerBound
            let (before, after) = (old.participant(at: at), new.participant(at: at))
            if var shift = running, shift.old != before || shift.new != after {
                shift.endsAt = at
                shifts.append(shift)
                running = nil
            }
            if running == nil, before != after {
                running = Shift(startsAt: at == now ? nil : at, old: before, new: after)
            }
        }
        if let running { shifts.append(running) }
    }

    static func countText(count: Int) -> String {
        let subject =
            count == 0 ? "no shift changes" : count == 1 ? "1 shift changes" : "\(count) shifts change"
        return subject + " within a year"
    }

    /// A one-line summary, shown for the alerts that go to the receiver.
    var summary: String {
        let atOnce = shifts.prefix(1).filter { $0.startsAt == nil }.map { ", now \($0.old) -> \($0.new)" }
        return "\(receiver): \(Self.countText(count: shifts.count))\(atOnce.joined())"
    }

    var json: [JSONObject] {
        shifts.map { shift in
            var out = JSONObject()
            out.text("receiver", receiver)
            out.text("startsAt", APITime(shift.startsAt ?? now).description)
            if let end = shift.endsAt {
                out.text("endsAt", APITime(end).description)
            } else {
                out.null("endsAt")
            }
            out.text("old", shift.old)
            out.text("new", shift.new)
            return out
        }
    }
}

extension ChangedShifts.Shift {
    func text(_ formats: OutputFormats) -> String {
        let start = startsAt.map { formats.date(APITime($0)) } ?? "now"
        let time = endsAt.map { "\(start) to \(formats.date(APITime($0)))" } ?? "from \(start)"
        return "\(time): \(old) -> \(new)"
    }
}
