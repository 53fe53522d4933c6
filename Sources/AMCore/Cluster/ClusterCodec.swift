import AMBytes
import AMText

/// Encodes and decodes silences and entries of the notification log for peers, snapshot files and the
/// journal. A *state* is a sequence of records, each with its length before it as a varint. A *part* is a
/// key, which names the kind of data, together with that data.
/// Source: silencepb/silence.proto, nflogpb/nflog.proto, cluster/clusterpb/cluster.proto.
package enum ClusterCodec {
    /// The key of silences in messages and states.
    package static let silencesKey = "sil"
    /// The key of the notification log in messages and states.
    package static let logKey = "nfl"
    /// The key of a request to pass a message on. Its data is a part whose key is the name of a node, and
    /// whose data is the message.
    package static let relayKey = "amserver-relay"

    /// Encodes a state of silences.
    package static func encode(_ silences: some Sequence<Silence>) -> [UInt8] {
        var out = ProtobufWriter()
        for silence in silences {
            out.delimited { write(SilenceRecord(silence), withLegacyMatchers: true, to: &$0) }
        }
        return out.bytes
    }

    /// Encodes a state of the notification log.
    package static func encode(_ entries: some Sequence<LogEntry>) -> [UInt8] {
        var out = ProtobufWriter()
        for entry in entries { out.delimited { write(entry, to: &$0) } }
        return out.bytes
    }

    /// Decodes a state of silences. Patterns are not compiled yet.
    /// - Returns: The last record for each id, in the order in which the ids first appear.
    /// - Throws: `ClusterCodecError` if any record is malformed or has no silence.
    package static func decodeSilences(_ bytes: [UInt8]) throws(ClusterCodecError) -> [SilenceRecord] {
        try records(bytes, decode: silence(_:), key: { Array($0.id.utf8) })
    }

    /// Decodes a state of the notification log.
    /// - Returns: The last record for each key, in the order in which the keys first appear.
    /// - Throws: `ClusterCodecError` if any record is malformed or has no receiver.
    package static func decodeLogEntries(_ bytes: [UInt8]) throws(ClusterCodecError) -> [LogEntry] {
        try records(bytes, decode: logEntry(_:), key: { $0.key })
    }

    /// Encodes a part, which is what one gossip message contains.
    package static func encodePart(key: String, data: [UInt8]) -> [UInt8] {
        var out = ProtobufWriter()
        out.text(1, key)
        out.bytes(2, data)
        return out.bytes
    }

    package static func decodePart(_ bytes: [UInt8]) throws(ClusterCodecError) -> (key: String, data: [UInt8])
    {
        try part(bytes[...])
    }

    /// Encodes the whole state, one part for each key.
    package static func encodeFullState(_ parts: [(key: String, data: [UInt8])]) -> [UInt8] {
        var out = ProtobufWriter()
        for part in parts { out.bytes(1, encodePart(key: part.key, data: part.data), .always) }
        return out.bytes
    }

    /// Decodes a whole state. It may have parts with unknown keys, which the caller skips.
    package static func decodeFullState(_ bytes: [UInt8]) throws(ClusterCodecError) -> [(
        key: String, data: [UInt8]
    )] {
        var reader = ProtobufReader(bytes)
        var parts: [(key: String, data: [UInt8])] = []
        while let field = try reader.field() {
            guard field.number == 1, case .bytes(let inner) = field.value else { continue }
            parts.append(try part(inner))
        }
        return parts
    }

    private static func part(_ bytes: ArraySlice<UInt8>) throws(ClusterCodecError) -> (
        key: String, data: [UInt8]
    ) {
        var reader = ProtobufReader(bytes)
        var key = ""
        var data: [UInt8] = []
        while let field = try reader.field() {
            switch (field.number, field.value) {
            case (1, .bytes): key = field.repaired ?? ""
            case (2, .bytes(let inner)): data = Array(inner)
            default: break
            }
        }
        return (key, data)
    }

    private static func records<Record, Key: Hashable>(
        _ bytes: [UInt8], decode: (ArraySlice<UInt8>) throws(ClusterCodecError) -> Record,
        key: (Record) -> Key
    ) throws(ClusterCodecError) -> [Record] {
        var reader = ProtobufReader(bytes)
        var records: [Record] = []
        var positions: [Key: Int] = [:]
        while !reader.isAtEnd {
            let record = try decode(try reader.record())
            let position = positions[key(record), default: records.count]
            if position < records.count {
                records[position] = record
            } else {
                positions[key(record)] = position
                records.append(record)
            }
        }
        return records
    }
}
