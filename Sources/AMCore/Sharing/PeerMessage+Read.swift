import AMBytes
import AMGossip
import AMText

/// Why bytes are not a valid message of an AMServer node.
package enum PeerMessageError: Error, Sendable, Equatable {
    /// The bytes are not valid protobuf.
    case malformed
    /// The message has a later format version that this version cannot read.
    case version(UInt64)
    /// The message names no sender.
    case noSender
    /// The message exceeds a limit.
    case tooMuch
}

extension PeerMessage {
    /// The maximum number of names in a message, and the maximum size of a name in bytes.
    static let maxNames = 1024
    static let maxNameLength = 1024
    /// The maximum number of records in a message.
    static let maxRecords = 65_536
    /// The maximum size of a message in bytes.
    static let maxMessageBytes = 18 << 20
    /// The maximum size of the labels and details of one alert, in bytes.
    static let maxBodyBytes = 16 << 20

    /// Decodes a message. Unknown fields are skipped. An invalid record is dropped, so that one malformed
    /// alert does not affect the others.
    package init(parsing bytes: [UInt8]) throws(PeerMessageError) {
        self.init(from: NodeName(""))
        guard bytes.count <= Self.maxMessageBytes else { throw .tooMuch }
        var version: UInt64 = 0
        var bodies = BodyDifferences.Reader()
        var reader = ProtobufReader(bytes)
        do throws(ClusterCodecError) {
            while let field = try reader.field() {
                if field.number == 1, case .varint(let number) = field.value { version = number }
                try setField(field, &bodies)
            }
        } catch {
            throw .malformed
        }
        guard version == Self.version else { throw .version(version) }
        guard !from.bytes.isEmpty, from.bytes.count <= Self.maxNameLength else { throw .noSender }
        guard names.count <= Self.maxNames, records.count <= Self.maxRecords,
            names.allSatisfy({ !$0.bytes.isEmpty && $0.bytes.count <= Self.maxNameLength })
        else { throw .tooMuch }
        if digest.count != Self.buckets { digest = [] }
        // Drop registers whose origin is not an index into `names`. This is checked only now, because the
        // names may come after the records.
        let known = names.count
        for index in records.indices where records[index].registers.contains(where: { $0.origin >= known }) {
            records[index].registers.removeAll { $0.origin >= known }
        }
        records.removeAll { $0.registers.isEmpty }
        missingSenders.via.removeAll { $0 >= names.count }
        // `via` lists the nodes that get the alerts that the sending node misses. Ignore it if there are no
        // such alerts.
        if missingSenders.alerts == 0 { missingSenders.via = [] }
    }

    private mutating func setField(
        _ field: ProtobufReader.Field, _ bodies: inout BodyDifferences.Reader
    ) throws(ClusterCodecError) {
        switch (field.number, field.value) {
        case (2, .bytes(let name)): from = NodeName(name)
        case (3, .fixed64(let number)): configuration = number
        case (4, .bytes): wall = try field.timestamp() ?? .epoch
        case (5, .bytes(let inner)): missingSenders = try Self.missingSenders(inner)
        case (6, .bytes(let name)): if names.count <= Self.maxNames { names.append(NodeName(name)) }
        case (7, .bytes(let inner)):
            guard records.count <= Self.maxRecords, let record = try Self.record(inner, &bodies) else {
                return
            }
            records.append(record)
        case (8, .bytes(let inner)): digest = Self.numbers(inner)
        case (9, .bytes(let inner)):
            markedBuckets = Set(try ProtobufReader.numbers(inner)).filter { $0 < UInt64(Self.buckets) }
                .map { Int($0) }.sorted()
        case (10, .bytes(let inner)):
            let numbers = Self.numbers(inner)
            marks = stride(from: 0, to: numbers.count - 1, by: 2).map {
                Mark(fingerprint: Fingerprint(rawValue: numbers[$0]), mark: numbers[$0 + 1])
            }
        case (11, .bytes(let inner)): wanted = Self.numbers(inner).map { Fingerprint(rawValue: $0) }
        case (12, .varint(let number)): steps = Int(min(number, 1 << 16))
        case (13, .varint(let number)): isLeaving = number != 0
        case (14, .bytes(let inner)):
            let numbers = Self.numbers(inner)
            offers = stride(from: 0, to: numbers.count - 2, by: 3).map {
                Offer(
                    fingerprint: Fingerprint(rawValue: numbers[$0]), details: numbers[$0 + 1],
                    postedAt: Self.wall(numbers[$0 + 2]))
            }
        case (15, .varint(let number)): offerNumber = number
        case (16, .varint(let number)): repliedNumber = number
        case (17, .bytes(let inner)): accepted = Self.numbers(inner).map { Fingerprint(rawValue: $0) }
        case (18, .varint(let number)): installation = number
        case (20, .bytes): greeting = .running(since: try field.timestamp() ?? .epoch)
        case (21, .varint(let number)): greeting = .accepts(number)
        case (22, .varint(let number)): graceRequest = UInt32(clamping: number)
        case (23, .bytes(let inner)): graceChunk = try Self.graceChunk(inner)
        case (24, .bytes(let inner)): fetchStep = try Self.fetchStep(inner)
        default: break
        }
    }

    private static func graceChunk(_ bytes: ArraySlice<UInt8>) throws(ClusterCodecError) -> GraceChunk {
        var chunk = GraceChunk(start: 0)
        var reader = ProtobufReader(bytes)
        while let field = try reader.field() {
            switch (field.number, field.value) {
            case (1, .varint(let number)): chunk.start = UInt32(clamping: number)
            case (2, .varint(let number)): chunk.next = UInt32(clamping: number)
            case (3, .varint(let number)):
                chunk.incompleteFor = GoDuration(nanoseconds: Int64(clamping: number))
            default: break
            }
        }
        return chunk
    }

    private static func fetchStep(_ bytes: ArraySlice<UInt8>) throws(ClusterCodecError) -> FetchStep {
        var step = FetchStep(number: 0, bucket: 0)
        var reader = ProtobufReader(bytes)
        while let field = try reader.field() {
            switch (field.number, field.value) {
            case (1, .varint(let number)): step.number = number
            case (2, .varint(let number)): step.bucket = Int(min(number, UInt64(buckets)))
            case (3, .varint(let number)): step.isPeerFetching = number != 0
            default: break
            }
        }
        return step
    }

    private static func missingSenders(_ bytes: ArraySlice<UInt8>) throws(ClusterCodecError) -> MissingSenders
    {
        var missing = MissingSenders()
        var reader = ProtobufReader(bytes)
        while let field = try reader.field() {
            switch (field.number, field.value) {
            case (1, .varint(let number)): missing.alerts = Int(min(number, 1 << 32))
            case (2, .bytes(let inner)):
                let origins = Set(try ProtobufReader.numbers(inner))
                missing.via = origins.filter { $0 < UInt64(maxNames) }.map { Int($0) }.sorted()
            default: break
            }
        }
        return missing
    }

    private static func record(
        _ bytes: ArraySlice<UInt8>, _ bodies: inout BodyDifferences.Reader
    ) throws(ClusterCodecError) -> Record? {
        var record = Record(fingerprint: Fingerprint(rawValue: 0), body: nil, registers: [])
        var hasBody = false
        var base: UInt64 = 0
        var difference: ArraySlice<UInt8>?
        var counter: UInt32 = 0
        var reader = ProtobufReader(bytes)
        while let field = try reader.rangeField() {
            switch field {
            case (1, .fixed64(let number)): record.fingerprint = Fingerprint(rawValue: number)
            case (2, .bytes(let range)):
                let inner = reader[range]
                hasBody = true
                record.body = AlertBody(checking: inner)
                if bodies.whole.count < maxRecords { bodies.whole.append(inner) }
            case (3, .bytes(let range)):
                guard let register = try register(in: range, &reader),
                    record.registers.count < AlertRegisters.limit
                else {
                    continue
                }
                record.registers.append(register)
            case (4, .varint(let number)): base = number
            case (5, .bytes(let range)): difference = reader[range]
            case (6, .varint(let number)): record.detailsAt = HybridStamp(wall: wall(number))
            case (7, .varint(let number)): counter = UInt32(truncatingIfNeeded: number)
            default: break
            }
        }
        record.detailsAt?.counter = counter
        if let difference {
            hasBody = true
            record.body = bodies.body(difference, from: base).flatMap { AlertBody(checking: $0) }
        }
        if let body = record.body { record.fingerprint = body.fingerprint }
        return hasBody == (record.body != nil) ? record : nil
    }

    private static func register(
        in range: Range<Int>, _ reader: inout ProtobufReader
    ) throws(ClusterCodecError) -> Register? {
        let rest = reader.enter(range)
        defer { reader.leave(rest) }
        let times = AlertTimes(startsAt: .zero, endsAt: .zero, updatedAt: .zero)
        var register = Register(origin: 0, stamp: HybridStamp(wall: 0), details: 0, times: times)
        while let field = try reader.rangeField() {
            switch field {
            case (1, .varint(let number)): register.origin = Int(min(number, 1 << 16))
            case (2, .varint(let number)): register.stamp.wall = wall(number)
            case (3, .varint(let number)): register.stamp.counter = UInt32(truncatingIfNeeded: number)
            case (4, .fixed64(let number)): register.details = number
            case (5, .bytes(let range)): register.times.startsAt = try reader.timestamp(in: range)
            case (6, .bytes(let range)): register.times.endsAt = try reader.timestamp(in: range)
            case (7, .bytes(let range)): register.times.updatedAt = try reader.timestamp(in: range)
            case (8, .varint(let number)): register.times.startOffset = Int16(truncatingIfNeeded: number)
            case (9, .varint(let number)): register.times.endOffset = Int16(truncatingIfNeeded: number)
            case (10, .varint(let number)): register.times.isTimeout = number != 0
            case (11, .varint(let number)): register.followsResolution = number != 0
            case (12, .varint(let number)): register.times.shortensTimeout = number != 0
            case (13, .varint(let number)): register.times.isFromRuleEvaluator = number != 0
            default: break
            }
        }
        // An alert needs a `startsAt` and an `endsAt` that is not earlier. Without `endsAt` it would never
        // resolve.
        let given = register.times
        return given.startsAt.isZero || given.endsAt.isZero || given.endsAt < given.startsAt
            ? nil : register
    }

    /// Converts a received number to a `HybridStamp.wall`, clamped to the valid range.
    private static func wall(_ number: UInt64) -> Int64 { Int64(min(number, UInt64(HybridStamp.latest))) }

    /// Little-endian numbers of eight bytes each; an incomplete one at the end is ignored.
    private static func numbers(_ bytes: ArraySlice<UInt8>) -> [UInt64] {
        bytes.withUnsafeBytes { raw in
            (0..<(raw.count / 8)).map {
                UInt64(littleEndian: raw.loadUnaligned(fromByteOffset: 8 * $0, as: UInt64.self))
            }
        }
    }
}
