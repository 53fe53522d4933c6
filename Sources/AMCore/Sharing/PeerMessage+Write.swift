import AMBytes
import AMGossip
import AMText

extension PeerMessage {
    /// The format version that this version writes. Later versions may add fields, which this one skips.
    static let version: UInt64 = 1

    /// Encodes the message. Similar alerts are delta-encoded.
    /// Source: docs/internals/cluster-protocol.md, "Between AMServer nodes".
    package func encoded() -> [UInt8] {
        var out = ProtobufWriter()
        out.uint(1, Self.version)
        out.bytes(2, from.bytes)
        out.fixed64(3, configuration)
        out.timestamp(4, wall)
        if missingSenders.alerts > 0 {
            out.message(5) { inner in
                inner.uint(1, UInt64(missingSenders.alerts))
                inner.packed(2, missingSenders.via.map { UInt64($0) })
            }
        }
        for name in names { out.bytes(6, name.bytes, .always) }
        var differences = BodyDifferences()
        for record in records { out.message(7) { Self.write(record, &differences, to: &$0) } }
        out.bytes(8, Self.bytes(digest))
        out.packed(9, markedBuckets.map { UInt64($0) })
        out.bytes(10, Self.bytes(marks.flatMap { [$0.fingerprint.rawValue, $0.mark] }))
        out.bytes(11, Self.bytes(wanted.map { $0.rawValue }))
        out.uint(12, UInt64(steps))
        out.bool(13, isLeaving)
        var numbers: [UInt64] = []
        numbers.reserveCapacity(3 * offers.count)
        for offer in offers {
            numbers.append(offer.fingerprint.rawValue)
            numbers.append(offer.details)
            numbers.append(UInt64(offer.postedAt))
        }
        out.bytes(14, Self.bytes(numbers))
        out.uint(15, offerNumber)
        out.uint(16, repliedNumber)
        out.bytes(17, Self.bytes(accepted.map { $0.rawValue }))
        out.uint(18, installation)
        switch greeting {
        case .running(let since): out.timestamp(20, since)
        case .accepts(let id): out.uint(21, id, .always)
        case nil: break
        }
        if let graceRequest { out.uint(22, UInt64(graceRequest), .always) }
        if let graceChunk {
            out.message(23) { inner in
                inner.uint(1, UInt64(graceChunk.start), .always)
                inner.uint(2, UInt64(graceChunk.next))
                inner.int(3, graceChunk.incompleteFor.nanoseconds)
            }
        }
        if let fetchStep {
            out.message(24) { inner in
                inner.uint(1, fetchStep.number, .always)
                inner.uint(2, UInt64(fetchStep.bucket))
                inner.bool(3, fetchStep.isPeerFetching)
            }
        }
        return out.bytes
    }

    /// The approximate size of a record in bytes.
    static func size(of record: Record) -> Int {
        24 + (record.body?.bytes.count ?? 0) + 80 * record.registers.count
    }

    private static func write(
        _ record: Record, _ differences: inout BodyDifferences, to out: inout ProtobufWriter
    ) {
        if let body = record.body, let difference = differences.difference(of: body.bytes) {
            out.uint(4, UInt64(difference.number))
            out.bytes(5, difference.bytes)
        } else if let body = record.body {
            out.bytes(2, body.bytes)
        } else {
            out.fixed64(1, record.fingerprint.rawValue)
        }
        for register in record.registers { out.message(3) { write(register, to: &$0) } }
        if let stamp = record.detailsAt {
            out.uint(6, UInt64(stamp.wall), .always)
            out.uint(7, UInt64(stamp.counter))
        }
    }

    private static func write(_ register: Register, to out: inout ProtobufWriter) {
        out.uint(1, UInt64(register.origin))
        out.uint(2, UInt64(register.stamp.wall))
        out.uint(3, UInt64(register.stamp.counter))
        out.fixed64(4, register.details)
        out.timestamp(5, register.times.startsAt)
        out.timestamp(6, register.times.endsAt)
        out.timestamp(7, register.times.updatedAt)
        out.int(8, Int64(register.times.startOffset))
        out.int(9, Int64(register.times.endOffset))
        out.bool(10, register.times.isTimeout)
        out.bool(11, register.followsResolution)
        out.bool(12, register.times.shortensTimeout)
        out.bool(13, register.times.isFromRuleEvaluator)
    }

    /// Little-endian numbers of eight bytes each.
    private static func bytes(_ numbers: [UInt64]) -> [UInt8] {
        numbers.map { $0.littleEndian }.withUnsafeBytes { Array($0) }
    }
}
