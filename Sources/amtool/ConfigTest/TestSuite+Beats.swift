import AMConfig
import AMCore
import AMText

extension TestSuite {
    /// The beats that a job sends to one heartbeat.
    struct Beats: Sendable {
        var name: Named
        /// The times of the beats, or nil if they arrive on time throughout the test.
        var times: [Timestamp]?
    }
}

extension TestSuite.Beats {
    static func read(_ node: SourceNode, _ clock: SuiteClock, _ reader: inout SuiteReader) -> Self? {
        guard let keys = reader.keys(node, "a beat", ["name", "at"]) else { return nil }
        guard let member = keys["name"], let text = reader.text(member) else {
            reader.addError(node.location, "a beat needs the name of a heartbeat")
            return nil
        }
        let name = TestSuite.Named(text: text, location: member.value.location)
        guard keys["at"] != nil else { return Self(name: name) }
        var times: [Timestamp] = []
        for node in reader.elements(keys["at"]) {
            guard let text = reader.text(node, "at") else { continue }
            let windows = reader.read(node.location) { () throws(SuiteClock.InvalidTime) in
                try clock.windows(text)
            }
            if windows?.contains(where: { $0.from != $0.to }) == true {
                reader.addError(node.location, "at must be one or more times: 1h, or every 1h from 0s to 1d")
            }
            times += (windows ?? []).map(\.from)
        }
        return Self(name: name, times: times)
    }

    /// The error if the configuration lacks the heartbeat.
    func problem(in settings: Settings) -> SourceError? {
        let names = settings.heartbeats.map(\.name)
        guard !names.contains(name.text) else { return nil }
        let advice = SuiteReader.nearest(name.text, names).map { "; is it \($0)?" } ?? ""
        return SourceError(name.location, "there is no heartbeat \(Quote.quote(name.text))\(advice)")
    }
}

/// The beats of a test that are still to come.
struct BeatSchedule {
    /// One sender for each beat entry of the test. If the entry lists no times, it beats every `period`,
    /// which is half the heartbeat's timeout.
    private var senders: [(name: String, period: GoDuration?)] = []
    private var queue = MomentQueue()

    init(_ test: TestSuite.Test, _ settings: Settings) {
        for beats in test.beats {
            for time in beats.times ?? [test.start] { queue.add(senders.count, at: time) }
            let timeout = settings.heartbeats.first { $0.name == beats.name.text }?.timeout
            let half = timeout.map { GoDuration(nanoseconds: $0.nanoseconds / 2) }
            senders.append((beats.name.text, beats.times == nil ? half : nil))
        }
    }

    var next: Timestamp? { queue.firstTime }

    /// Removes the beats that are due, and returns their names.
    mutating func take(until moment: Timestamp) -> [String] {
        queue.take(until: moment).map { index in
            if let period = senders[index].period { queue.add(index, at: moment + period) }
            return senders[index].name
        }
    }
}
