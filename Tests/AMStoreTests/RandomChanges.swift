import AMCore
import AMText

extension String {
    /// Letters without repetition, so that they cannot be compressed on disk.
    static func noise(_ count: Int, seed: UInt64) -> String {
        var random = SeededRandom(seed: seed)
        var bytes: [UInt8] = []
        while bytes.count < count {
            withUnsafeBytes(of: random.next() & 0x0F0F_0F0F_0F0F_0F0F | 0x6060_6060_6060_6060) { bytes += $0 }
        }
        return String(decoding: bytes[..<count], as: UTF8.self)
    }
}

extension DetailsPatch {
    init(from old: AlertBody, to new: AlertBody) {
        self = old.details.withUnsafeBytes { old in new.details.withUnsafeBytes { Self(from: old, to: $0) } }
    }
}

extension Change {
    /// Alerts of about 600 bytes, so that six fill a page.
    static func alerts(_ slots: Range<UInt32>) -> [Change] {
        let times = AlertTimes(startsAt: .epoch, endsAt: .epoch, updatedAt: .epoch)
        return slots.map(AlertSlot.init(rawValue:)).map { slot in
            let body = AlertBody(
                labels: LabelSet([Label("pod", "\(slot)")]), annotations: LabelSet(),
                generatorURL: .noise(600, seed: UInt64(slot.rawValue)))
            return .alert(slot: slot, AlertRow(body: body, times: times, groups: []))
        }
    }

    static func silence(id: String) -> Change {
        .silence(
            Silence(
                id: id, matcherSets: [], startsAt: .epoch, endsAt: .epoch, updatedAt: .epoch,
                createdBy: "operator",
                comment: String(repeating: "work ", count: 40), expiresAt: .epoch))
    }
}

/// Random changes with few different keys, so that they affect each other.
struct RandomChanges {
    var generator: SeededRandom
    /// The slots that are used: some adjacent, some far apart.
    static let slots: [AlertSlot] =
        Array(0..<24) + [1023, 1024, 4095, 4096, 4097, 8192, 70_000, 4_000_000_000, 0xFFFF_FFFF]

    /// The last body that each slot was given.
    private var bodies: [AlertSlot: AlertBody] = [:]

    init(seed: UInt64) { generator = SeededRandom(seed: seed) }

    mutating func batch(upTo most: Int = 12) -> [Change] { (0..<number(1...most)).map { _ in change() } }

    mutating func number(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &generator) }

    mutating func pick<T>(_ all: [T]) -> T { all[number(0...all.count - 1)] }

    mutating func change() -> Change {
        switch number(0...99) {
        case ..<25: alert(pick(Self.slots))
        case ..<42: details(pick(Self.slots))
        case ..<55: .refresh((0..<number(0...20)).map { _ in .init(slot: pick(Self.slots), times: times()) })
        case ..<62: .membership(slot: pick(Self.slots), groups: groups())
        case ..<72: .dropAlert(slot: pick(Self.slots))
        case ..<79: .group(group())
        case ..<82: .dropGroup(number: UInt64(number(0...9)))
        case ..<87: .silence(silence())
        case ..<89: .dropSilence(id: silenceID())
        case ..<94: .logEntry(logEntry())
        case ..<96: .dropLogEntry(key: logKey())
        case ..<98: .alive(moment())
        case ..<99: .stateFiles(stateFiles())
        default: .startOver
        }
    }

    mutating func alert(_ slot: AlertSlot) -> Change {
        let row = row()
        bodies[slot] = row.body
        return .alert(slot: slot, row)
    }

    /// Mostly a patch that fits, if the changes before it were applied.
    mutating func details(_ slot: AlertSlot) -> Change {
        let new = row().body
        let patch = DetailsPatch(from: bodies[slot] ?? new, to: new)
        bodies[slot] = new
        return .details(slot: slot, patch, times())
    }

    mutating func text() -> String {
        pick(["", "a", "b'\"\\", "ümläut", "\u{0}nul", "日本", long()])
    }

    private mutating func long() -> String {
        number(0...3) > 0
            ? String(decoding: [UInt8](repeating: UInt8(ascii: "x"), count: number(0...9000)), as: UTF8.self)
            : .noise(number(0...5000), seed: generator.next())
    }

    mutating func labels(allowsEmpty: Bool = true) -> LabelSet {
        LabelSet((0..<number(0...6)).map { Label("l\($0)", allowsEmpty ? text() : "v" + text()) })
    }

    mutating func moment() -> Timestamp {
        let seconds: Int64 = pick([
            0, -1, 1_795_262_468, 1_795_262_469, .min, .max, Int64(number(-9_000_000...2_000_000_000)),
            Timestamp.zero.seconds,
        ])
        return Timestamp(seconds: seconds, nanoseconds: pick([0, 1, 999_999_999, 250_000_000, 123_456_789]))
    }

    mutating func times() -> AlertTimes {
        AlertTimes(
            startsAt: moment(), endsAt: moment(), updatedAt: moment(),
            startOffset: pick([0, 0, 60, -720, .min]),
            endOffset: pick([0, 0, 90, .max]), isTimeout: number(0...1) == 1)
    }

    mutating func groups() -> [UInt64] {
        pick([[], [3], [3, 4], [0, 7, .max], [UInt64(number(0...1000))]])
    }

    mutating func row() -> AlertRow {
        let body = AlertBody(
            labels: labels(allowsEmpty: false), annotations: labels(), generatorURL: text())
        return AlertRow(body: body, times: times(), groups: groups())
    }

    mutating func group() -> GroupRow {
        GroupRow(
            number: UInt64(number(0...9)), route: text(), labels: labels(), dueAt: moment(),
            wasFlushed: number(0...1) == 1, isFlushing: number(0...1) == 1,
            missed: (0..<number(0...2)).map { IntegrationID(receiver: text(), kind: text(), index: $0) },
            watch: number(0...1) == 1 ? watch() : nil)
    }

    private mutating func watch() -> GroupWatch {
        var watch = GroupWatch()
        if number(0...1) == 1 { watch.escalation.unacknowledgedSince = moment() }
        watch.escalation.failures = (0..<number(0...2)).map {
            .init(integration: .init(receiver: text(), kind: "sns", index: $0), since: moment())
        }
        (watch.escalation.hasPaged, watch.wasInMuteTime) = (number(0...1) == 1, number(0...1) == 1)
        (watch.reviewedAt, watch.handledUpTo, watch.unmutedAt) = (moment(), moment(), moment())
        watch.escalation.interruptedAt = moment()
        (watch.inhibitedAlerts, watch.keptAlerts) = (groups(), groups())
        return watch
    }

    mutating func silenceID() -> String { pick(["s1", "s2", "s3", "", "ß"]) }

    mutating func silence() -> Silence {
        let sets = (0..<number(0...2)).map { _ in
            (0..<number(0...3)).map { _ -> SilenceMatcher in
                let op = pick(MatchOperator.allCases)
                let (name, value) = (text(), text())
                if number(0...3) > 0, let matcher = try? Matcher(name: name, op: op, value: value) {
                    return .matcher(matcher)
                }
                return .broken(name: name, op: op, value: value)
            }
        }
        var silence = Silence(
            id: silenceID(), matcherSets: sets, startsAt: moment(), endsAt: moment(), updatedAt: moment(),
            createdBy: text(), comment: text(), annotations: labels(), expiresAt: moment())
        silence.unknownFields = foreign()
        return silence
    }

    mutating func foreign() -> UnknownFields {
        var fields = UnknownFields()
        guard number(0...1) == 1 else { return fields }
        fields.inner = Array(text().utf8)
        fields.outer = Array(text().utf8)
        fields.matchers = Array(text().utf8)
        return fields
    }

    mutating func stateFiles() -> SnapshotFileStamps {
        func mark(_ random: inout RandomChanges) -> SnapshotFileStamps.Mark? {
            guard random.number(0...2) > 0 else { return nil }
            let digest = (0..<32).map { _ in UInt8(truncatingIfNeeded: random.generator.next()) }
            return .init(size: random.number(0...9000), modifiedAt: random.moment(), digest: digest)
        }
        return SnapshotFileStamps(silences: mark(&self), entries: mark(&self))
    }

    mutating func logKey() -> LogKey {
        LogKey(
            groupKey: pick(["{}:{a=\"b\"}", "k:r/i/0", ""]), receiver: pick(["r", "r/i/0"]),
            integration: "webhook", index: number(0...1))
    }

    mutating func logEntry() -> LogEntry {
        let pairs: [LogEntry.ReceiverPair] = [
            .init(key: "a", value: .text(text())), .init(key: "b", value: .int(.min)),
            .init(key: "c", value: .double(-0.5)),
        ]
        var entry = LogEntry(
            key: logKey(), timestamp: moment(), firing: (0..<number(0...9)).map { _ in generator.next() },
            resolved: groups(), receiverValues: Array(pairs.prefix(number(0...3))), expiresAt: moment())
        entry.unknownFields = foreign()
        entry.stillOpen = groups()
        return entry
    }
}
