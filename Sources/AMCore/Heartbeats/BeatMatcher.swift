internal import AMText
internal import CXXHash

/// Finds the heartbeats for which posted alerts are beats.
///
/// It reads the bytes of the request, so an alert counts even if a limit drops it. Each heartbeat is indexed
/// by one label that it requires, `alertname` if possible, so most alerts cost one look-up.
struct BeatMatcher: Sendable {
    /// The heartbeats that require certain values of one label.
    private struct Index {
        let name: [UInt8]
        /// The indices of these heartbeats, by the hash of the required value.
        var positions: [UInt64: [Int]] = [:]
    }

    private let lists: [[Matcher]]
    private var indexes: [Index] = []
    /// The heartbeats that cannot be indexed, because none of their matchers requires a value from a fixed
    /// list. They are tried with every alert.
    private var others: [Int] = []

    /// Returns nil if no heartbeat has matchers.
    init?(_ heartbeats: [Heartbeat]) {
        lists = heartbeats.map(\.matchers)
        if lists.allSatisfy(\.isEmpty) { return nil }
        for (position, list) in lists.enumerated() where !list.isEmpty {
            let usable = list.filter { $0.requiredValues != nil }
            guard let anchor = usable.first(where: { $0.name == "alertname" }) ?? usable.first else {
                others.append(position)
                continue
            }
            let name = Array(anchor.name.utf8)
            let index = indexes.firstIndex { $0.name == name } ?? indexes.count
            if index == indexes.count { indexes.append(Index(name: name)) }
            for value in anchor.requiredValues ?? [] {
                indexes[index].positions[value.withBytes(Self.hash), default: []].append(position)
            }
        }
    }

    /// The positions of the heartbeats that a firing alert of the batch matches. In ascending order.
    func matching(_ batch: AlertBatch, at moment: Timestamp) -> [Int] {
        var found: Set<Int> = []
        batch.bytes.withUnsafeBytes { bytes in
            for posted in batch.alerts where posted.times.isTimeout || !posted.times.isResolved(at: moment) {
                let body = UnsafeRawBufferPointer(rebasing: bytes[posted.bodyStart..<posted.bodyEnd])
                for index in indexes {
                    let value = index.name.withUnsafeBytes { Self.value(of: $0, in: body) }
                    if let some = index.positions[Self.hash(value)] { match(body, some, into: &found) }
                }
                if !others.isEmpty { match(body, others, into: &found) }
            }
        }
        return found.sorted()
    }

    private func match(_ body: UnsafeRawBufferPointer, _ positions: [Int], into found: inout Set<Int>) {
        for position in positions where !found.contains(position) {
            let isMatch = lists[position].allSatisfy { matcher in
                matcher.name.withBytes { matcher.matches(bytes: Self.value(of: $0, in: body)) }
            }
            if isMatch { found.insert(position) }
        }
    }

    /// The value of a label in an `AlertBody`; empty when it is missing.
    private static func value(of name: UnsafeRawBufferPointer, in body: UnsafeRawBufferPointer)
        -> UnsafeRawBufferPointer
    {
        var cursor = BodyCursor(body)
        for _ in 0..<(cursor.varint() ?? 0) {
            guard let found = cursor.text(), let value = cursor.text() else { break }
            if found.sameBytes(as: name) { return value }
        }
        return UnsafeRawBufferPointer(rebasing: body[..<0])
    }

    private static func hash(_ bytes: UnsafeRawBufferPointer) -> UInt64 {
        XXH3_64bits(bytes.baseAddress, bytes.count)
    }
}

extension Matcher {
    /// The only values that it accepts, or nil if they cannot be listed.
    fileprivate var requiredValues: [String]? { op == .equal || op == .regexp ? listedValues : nil }
}
