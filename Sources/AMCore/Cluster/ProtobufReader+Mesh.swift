import AMBytes
import AMText

extension ProtobufReader {
    /// Reads the next field, or returns nil at the end.
    mutating func field() throws(ClusterCodecError) -> Field? {
        do throws(ProtobufError) {
            return try next()
        } catch {
            throw .malformed(error)
        }
    }

    /// Like `field()`, but returns the range of a field's bytes instead of a slice, which saves reference
    /// counting.
    mutating func rangeField() throws(ClusterCodecError) -> (number: Int, value: RangeValue)? {
        do throws(ProtobufError) {
            return try nextRangeField()
        } catch {
            throw .malformed(error)
        }
    }

    /// Decodes the `Timestamp` in a byte range, clamped to the years 1 … 9999.
    mutating func timestamp(in range: Range<Int>) throws(ClusterCodecError) -> Timestamp {
        let rest = enter(range)
        defer { leave(rest) }
        var seconds: Int64 = 0
        var nanoseconds: Int64 = 0
        while let field = try rangeField() {
            switch field {
            case (1, .varint(let value)): seconds = Int64(bitPattern: value)
            case (2, .varint(let value)): nanoseconds = Int64(Int32(truncatingIfNeeded: value))
            default: break
            }
        }
        let bounded = min(max(seconds, Timestamp.zero.seconds), 253_402_300_799)
        return Timestamp(seconds: bounded) + GoDuration(nanoseconds: nanoseconds)
    }

    /// Reads the next length-prefixed record of a list of silences or log entries.
    mutating func record() throws(ClusterCodecError) -> ArraySlice<UInt8> {
        do throws(ProtobufError) {
            return try delimited()
        } catch {
            throw .malformed(error)
        }
    }

    /// Decodes a packed repeated field of varints.
    static func numbers(_ bytes: ArraySlice<UInt8>) throws(ClusterCodecError) -> [UInt64] {
        do throws(ProtobufError) {
            return try packed(bytes)
        } catch {
            throw .malformed(error)
        }
    }
}

extension ProtobufReader.Field {
    /// The value as a string. Invalid UTF-8 is repaired, so that one malformed comment does not make the
    /// whole state unreadable.
    var repaired: String? {
        guard case .bytes(let bytes) = value else { return nil }
        return bytes.withUnsafeBufferPointer { GoUTF8.string($0) }
    }

    /// The value as a `Timestamp`; nil if it is not a message.
    func timestamp() throws(ClusterCodecError) -> Timestamp? {
        guard case .bytes(let bytes) = value else { return nil }
        var reader = ProtobufReader(bytes)
        return try reader.timestamp(in: bytes.indices)
    }
}

extension ProtobufWriter {
    /// Writes a `Timestamp` as a nested message. For the Unix epoch the message is empty, but is still
    /// written.
    mutating func timestamp(_ field: Int, _ moment: Timestamp) {
        message(field) { inner in
            inner.int(1, moment.seconds)
            inner.int(2, Int64(moment.nanoseconds))
        }
    }
}
