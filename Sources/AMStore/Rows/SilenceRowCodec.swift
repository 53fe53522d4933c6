import AMCore
import AMText

/// Encodes a silence as a row; its id is the key.
/// The row holds the matcher sets, times, author, comment and annotations. Protobuf fields that this version
/// does not know may follow. A checksum comes last.
///
/// A matcher is its operator, name and value. The flag `broken` in the operator marks an invalid matcher.
enum SilenceRowCodec {
    private static let broken: UInt8 = 0x80

    static func write(_ silence: Silence, to row: inout RowWriter) {
        row.number(UInt64(silence.matcherSets.count))
        for set in silence.matcherSets {
            row.number(UInt64(set.count))
            for matcher in set {
                if case .broken = matcher {
                    row.byte(matcher.op.rawValue | broken)
                } else {
                    row.byte(matcher.op.rawValue)
                }
                row.text(matcher.name)
                row.text(matcher.value)
            }
        }
        row.moment(silence.startsAt)
        row.moment(silence.endsAt)
        row.moment(silence.updatedAt)
        row.moment(silence.expiresAt)
        row.text(silence.createdBy)
        row.text(silence.comment)
        row.labels(silence.annotations)
        row.unknownFields(silence.unknownFields)
        row.seal(sum(silence.id))
    }

    private static func sum(_ id: String) -> RowSum {
        var sum = RowSum(0)
        var id = id
        id.withUTF8 { sum.add(UnsafeRawBufferPointer($0)) }
        return sum
    }

    /// The silence, or nil if the bytes are damaged.
    static func read(_ bytes: UnsafeRawBufferPointer, id: String) -> Silence? {
        var patterns = Patterns()
        return read(bytes, id: id, &patterns)
    }

    /// A cache of compiled regular expression matchers, keyed by expression. Silences often repeat the same
    /// expression, and then share one compiled form.
    typealias Patterns = [String: Matcher]

    static func read(_ bytes: UnsafeRawBufferPointer, id: String, _ patterns: inout Patterns) -> Silence? {
        var row = RowReader(sealed: bytes, sum(id))
        var sets: [[SilenceMatcher]] = []
        for _ in 0..<row.count(ofSize: 1) {
            var set: [SilenceMatcher] = []
            let count = row.count(ofSize: 3)
            set.reserveCapacity(min(count, 16))
            for _ in 0..<count {
                guard let matcher = matcher(&row, &patterns) else { return nil }
                set.append(matcher)
            }
            sets.append(set)
        }
        let startsAt = row.moment()
        let endsAt = row.moment()
        let updatedAt = row.moment()
        let expiresAt = row.moment()
        let createdBy = row.text()
        let comment = row.text()
        var silence = Silence(
            id: id, matcherSets: sets, startsAt: startsAt, endsAt: endsAt, updatedAt: updatedAt,
            createdBy: createdBy, comment: comment, annotations: row.labels(), expiresAt: expiresAt)
        silence.unknownFields = row.unknownFields()
        return row.isWhole ? silence : nil
    }

    /// The next matcher. If its expression compiled when it was written but does not compile now, it is
    /// marked as broken: it is kept and shown, and never matches.
    private static func matcher(_ row: inout RowReader, _ patterns: inout Patterns) -> SilenceMatcher? {
        let flags = row.byte()
        guard let op = MatchOperator(rawValue: flags & ~broken) else { return nil }
        let name = row.text()
        let value = row.text()
        guard flags & broken == 0 else { return .broken(name: name, op: op, value: value) }
        guard op == .regexp || op == .notRegexp else {
            return SilenceMatcher(name: name, op: op, value: value)
        }
        if let known = patterns[value], known.op == op, known.name.sameBytes(as: name),
            known.value.sameBytes(as: value)
        {
            return .matcher(known)
        }
        let fresh = SilenceMatcher(name: name, op: op, value: value)
        if case .matcher(let matcher) = fresh { patterns[value] = matcher }
        return fresh
    }
}
