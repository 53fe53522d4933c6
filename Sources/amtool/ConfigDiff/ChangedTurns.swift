import AMClient
import AMCore
import AMText

/// The times at which a receiver stands for another member in a new configuration than in the old one.
struct ChangedTurns {
    struct Turn {
        /// nil: it is running.
        var startsAt: Timestamp?
        /// nil: it lasts beyond the compared time.
        var endsAt: Timestamp?
        var old: String
        var new: String
    }

    /// Limit: how far ahead turns are compared.
    private static let comparedTime = GoDuration.hours(366 * 24)

    let receiver: String
    private let now: Timestamp
    /// Shape: in order.
    private(set) var turns: [Turn] = []

    /// Compares the receivers that are in both configurations and have shifts in at least one.
    static func all(from old: Settings, to new: Settings, at now: Timestamp) -> [ChangedTurns] {
        let onCall = Set((old.rotations + new.rotations).map(\.name)).intersection(old.receivers.map(\.name))
        return new.receivers.map(\.name).filter { onCall.contains($0) }
            .map { ChangedTurns(old.asRotation($0), new.asRotation($0), at: now) }
            .filter { !$0.turns.isEmpty }
    }

    private init(_ old: Rotation, _ new: Rotation, at now: Timestamp) {
        receiver = new.name
        self.now = now
        var running: Turn?
        for part in Rotation.divide(now..<now + Self.comparedTime, by: [old, new]) {
            let at = part.lowerBound
            let (before, after) = (old.member(at: at), new.member(at: at))
            if var turn = running, turn.old != before || turn.new != after {
                turn.endsAt = at
                turns.append(turn)
                running = nil
            }
            if running == nil, before != after {
                running = Turn(startsAt: at == now ? nil : at, old: before, new: after)
            }
        }
        if let running { turns.append(running) }
    }

    static func words(count: Int) -> String {
        let subject = count == 0 ? "no turn changes" : count == 1 ? "1 turn changes" : "\(count) turns change"
        return subject + " within a year"
    }

    /// One line for the alerts that go to the receiver.
    var summary: String {
        let atOnce = turns.prefix(1).filter { $0.startsAt == nil }.map { ", now \($0.old) -> \($0.new)" }
        return "\(receiver): \(Self.words(count: turns.count))\(atOnce.joined())"
    }

    var json: [JSONObject] {
        turns.map { turn in
            var out = JSONObject()
            out.text("receiver", receiver)
            out.text("startsAt", APITime(turn.startsAt ?? now).description)
            if let end = turn.endsAt {
                out.text("endsAt", APITime(end).description)
            } else {
                out.null("endsAt")
            }
            out.text("old", turn.old)
            out.text("new", turn.new)
            return out
        }
    }
}

extension ChangedTurns.Turn {
    func text(_ formats: OutputFormats) -> String {
        let start = startsAt.map { formats.date(APITime($0)) } ?? "now"
        let time = endsAt.map { "\(start) to \(formats.date(APITime($0)))" } ?? "from \(start)"
        return "\(time): \(old) -> \(new)"
    }
}
