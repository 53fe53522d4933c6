package import AMText

extension FieldType where Value == String {
    /// Any plain or quoted scalar, kept as it is written.
    package static let string = FieldType.string(named: "string")

    /// A string. Type errors call its type `name`, to match the Go type in Alertmanager's message.
    package static func string(named name: String) -> FieldType {
        .scalar(name, zero: "", isEmpty: \.isEmpty, print: { .text($0) }) { scalar, text in
            if case .binary(let decoded) = scalar { return decoded }
            return text
        }
    }
}

extension FieldType where Value == Secret {
    /// A secret: any string, shown as `<secret>`, or as null when empty.
    package static let secret = FieldType.secret(named: "config.plain")

    /// A secret. Type errors call its type `name`.
    package static func secret(named name: String) -> FieldType {
        FieldType(
            name: name, zero: Secret(), isEmpty: \.isEmpty,
            print: { $0.isEmpty ? .null : .secret($0) },
            decode: { (index, value, decoding) throws(ConfigError) in
                var text = ""
                let clean = try decoding.isClean { () throws(ConfigError) in
                    _ = try decoding.decode(index, into: &text, as: .string(named: name))
                }
                if clean {
                    value = Secret(configured: text)
                    decoding.recordSecret(value.revealed)
                }
                return clean
            })
    }
}

extension FieldType where Value == Bool {
    /// An unquoted `true`, `no`, `on` …
    package static let bool = FieldType.scalar(
        "bool", zero: false, isEmpty: { !$0 }, print: { .literal($0 ? "true" : "false") }
    ) { scalar, _ in
        if case .bool(let value) = scalar { value } else { nil }
    }
}

extension FieldType where Value == Int64 {
    package static let int64 = FieldType.integer(named: "int64")
    /// An integer of 64 bits whose type is called `int` in error messages.
    package static let int = FieldType.integer(named: "int")

    private static func integer(named name: String) -> FieldType {
        .scalar(name, zero: 0, isEmpty: { $0 == 0 }, print: { .literal(String($0)) }) { scalar, _ in
            switch scalar {
            case .int(let value): value
            case .float(let value): Int64(exactlyTruncating: value)
            default: nil
            }
        }
    }
}

extension FieldType where Value == UInt64 {
    package static let uint64 = FieldType.scalar(
        "uint64", zero: 0, isEmpty: { $0 == 0 }, print: { .literal(String($0)) }
    ) { scalar, _ in
        switch scalar {
        case .int(let value): UInt64(exactly: value)
        case .uint(let value): value
        case .float(let value): UInt64(exactlyTruncating: value)
        default: nil
        }
    }
}

extension FieldType where Value == Double {
    package static let float64 = FieldType.scalar(
        "float64", zero: 0, isEmpty: { $0 == 0 }, print: { .literal(YAMLValue.text(of: $0)) }
    ) { scalar, _ in
        switch scalar {
        case .int(let value): Double(value)
        case .uint(let value): Double(value)
        case .float(let value): value
        default: nil
        }
    }
}

extension FieldType where Value == GoDuration {
    /// A Go duration (`90s`, `1.5h`), or a number of nanoseconds.
    package static let goDuration = FieldType.scalar(
        "time.Duration", zero: .zero, isEmpty: { $0 == .zero }, print: { .text($0.description) }
    ) { scalar, text in
        switch scalar {
        case .int(let value): GoDuration(nanoseconds: value)
        case .float(let value): Int64(exactlyTruncating: value).map { GoDuration(nanoseconds: $0) }
        case .string, .other: try? GoDuration.parse(text)
        default: nil
        }
    }

    /// A Go duration that is always read as text: a number without a unit is rejected.
    /// Source: Go encoding.TextUnmarshaler over time.ParseDuration.
    package static let textDuration = FieldType(
        name: "config.duration", zero: .zero, isEmpty: { $0 == .zero }, print: { .text($0.description) },
        decode: { (index, value, decoding) throws(ConfigError) in
            let node = decoding.node(index)
            guard node.kind == .scalar else { return decoding.addTypeMismatch(node, into: "config.duration") }
            let scalar = try YAMLScalar(node)
            if scalar == .null {
                value = .zero
                return true
            }
            do throws(TimeError) {
                value = try GoDuration.parse(node.value)
                return true
            } catch {
                throw ConfigError(error.text)
            }
        })

    /// A duration in the format of Prometheus (`5m`, `1d12h`).
    package static let duration = FieldType.text(
        zero: .zero, isEmpty: { $0 == .zero }, print: { .text($0.prometheusText) }
    ) { (text, value, _) throws(ConfigError) in
        do throws(TimeError) {
            value = try GoDuration.parsePrometheus(text)
        } catch {
            throw ConfigError(error.text)
        }
    }
}

extension FixedWidthInteger {
    /// Truncates a float. Returns nil if it does not fit.
    init?(exactlyTruncating value: Double) {
        guard value.isFinite else { return nil }
        self.init(exactly: value.rounded(.towardZero))
    }
}
