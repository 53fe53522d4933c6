internal import AMBytes
internal import AMText

/// A message of the event recorder's schema. It is described once and written as protobuf or in protobuf's
/// JSON form. Both leave out scalars that are zero and lists that are empty.
struct EventMessage {
    enum Value {
        case text(String)
        case bool(Bool)
        case uint32(UInt32)
        /// JSON encodes it as a string.
        case uint64(UInt64)
        case enumeration(UInt64, String)
        case time(Timestamp)
        case duration(GoDuration)
        case message(EventMessage)
        case messages([EventMessage])
        case texts([String])
        case uint64s([UInt64])
        /// JSON encodes it as an object. The pairs are sorted by name.
        case map([(name: String, value: String)])
    }

    typealias Field = (number: Int, name: String, value: Value)

    /// Sorted by number.
    var fields: [Field]

    init(_ fields: Field...) { self.fields = fields }

    var json: JSONObject {
        var out = JSONObject()
        for (_, name, value) in fields {
            switch value {
            case .text(let text): out.textIfAny(name, text)
            case .bool(let bool): out.boolIfTrue(name, bool)
            case .uint32(let number): if number != 0 { out.integer(name, number) }
            case .uint64(let number): if number != 0 { out.text(name, String(number)) }
            case .enumeration(let number, let valueName): if number != 0 { out.text(name, valueName) }
            case .time(let time):
                out.text(name, time.rfc3339(fractionDigits: Self.digits(of: Int64(time.nanoseconds))))
            case .duration(let duration):
                let (seconds, rest) = duration.nanoseconds.quotientAndRemainder(dividingBy: 1_000_000_000)
                let fraction = String(1_000_000_000 + rest).dropFirst().prefix(Self.digits(of: rest))
                out.text(name, fraction.isEmpty ? "\(seconds)s" : "\(seconds).\(fraction)s")
            case .message(let message): out.object(name, message.json)
            case .messages(let all): if !all.isEmpty { out.objects(name, all.map(\.json)) }
            case .texts(let all): if !all.isEmpty { out.texts(name, all) }
            case .uint64s(let all): if !all.isEmpty { out.texts(name, all.map { String($0) }) }
            case .map(let pairs): if !pairs.isEmpty { out.map(name, pairs) }
            }
        }
        return out
    }

    /// Returns how many digits protobuf's JSON form uses for this fraction of a second: 0, 3, 6 or 9.
    private static func digits(of nanoseconds: Int64) -> Int {
        nanoseconds == 0 ? 0 : nanoseconds % 1_000_000 == 0 ? 3 : nanoseconds % 1000 == 0 ? 6 : 9
    }

    func write(to out: inout ProtobufWriter) {
        for (field, _, value) in fields {
            switch value {
            case .text(let text): out.text(field, text)
            case .bool(let bool): out.bool(field, bool)
            case .uint32(let number): out.uint(field, UInt64(number))
            case .uint64(let number), .enumeration(let number, _): out.uint(field, number)
            case .time(let time):
                out.message(field) {
                    $0.int(1, time.seconds)
                    $0.int(2, Int64(time.nanoseconds))
                }
            case .duration(let duration):
                out.message(field) {
                    $0.int(1, duration.nanoseconds / 1_000_000_000)
                    $0.int(2, duration.nanoseconds % 1_000_000_000)
                }
            case .message(let message): out.message(field, message.write)
            case .messages(let all): for message in all { out.message(field, message.write) }
            case .texts(let all): for text in all { out.text(field, text, .always) }
            case .uint64s(let all): out.packed(field, all)
            case .map(let pairs):
                for pair in pairs {
                    out.message(field) {
                        $0.text(1, pair.name, .always)
                        $0.text(2, pair.value, .always)
                    }
                }
            }
        }
    }
}
