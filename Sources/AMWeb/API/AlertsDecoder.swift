internal import AMCore
internal import AMText

/// An error in decoding a body or a value in it.
struct BodyError: Error, Sendable, Equatable {
    /// The reason, which follows `parsing alerts body from "" failed, because `.
    var text: String

    init(text: String) { self.text = text }

    /// Invalid JSON. Truncated input gets the message of Go's streaming decoder, "unexpected EOF".
    /// Source: Go encoding/json Decoder.
    init(_ error: JSONError) {
        text = error.text == "unexpected end of JSON input" ? "unexpected EOF" : error.text
    }

    /// A value of the wrong type.
    /// - Parameter field: The path of the field in Go's error message, or nil if that message names no field.
    /// Source: Go encoding/json UnmarshalTypeError.
    init(found: JSONReader.Kind, at field: String? = nil, wanted: String) {
        let subject = field.map { "struct field \($0)" } ?? "value"
        text = "json: cannot unmarshal \(found.rawValue) into Go \(subject) of type \(wanted)"
    }
}

/// A schema violation in a body that was decoded successfully.
enum SchemaViolation: Sendable, Equatable {
    /// `PATH in body is required`, code 602.
    case required(path: String)
    /// `PATH in body should have at least 1 items`, code 612.
    case tooShort(path: String)
    /// `PATH in body must be of type TYPE: "VALUE"`, code 601.
    case format(path: String, type: String, value: String)

    /// Alertmanager's error text.
    var text: String {
        switch self {
        case .required(let path): "\(path) in body is required"
        case .tooShort(let path): "\(path) in body should have at least 1 items"
        case .format(let path, let type, let value):
            "\(path) in body must be of type \(type): \(Quote.quote(value))"
        }
    }

    /// The code in the response.
    var code: Int {
        switch self {
        case .required: 602
        case .tooShort: 612
        case .format: 601
        }
    }
}

/// Reads the body of POST /alerts in one pass, straight into an `AlertBatchBuilder`.
///
/// Keys are matched as in Go's encoding/json: matching is case-insensitive, the last duplicate wins, and
/// unknown keys are skipped. A body that is not JSON, or not a list, is rejected as a whole. An error in one
/// alert rejects only that alert. Values of unknown keys may be nested 1000 deep.
///
/// Each method gets the body as a parameter, because a type needs an experimental feature to store a `Span`.
struct AlertsDecoder: ~Copyable {
    typealias Body = Span<UInt8>

    /// The position in the body.
    private var at = 0
    /// The decoded strings of the current alert, which are passed around as ranges.
    private var texts = ByteBuilder()
    /// The last generator URL that was found valid. The alerts of one rule arrive together and share it.
    private var validURL: [UInt8] = []
    /// The last parsed times. The alerts of one rule also share `endsAt`, and often `startsAt`.
    private var lastStart = ReadTime()
    private var lastEnd = ReadTime()
    /// The first value that could not be read, with the index of its alert.
    private(set) var valueError: (index: Int, fault: BodyError)?
    /// The first schema violation.
    private(set) var schemaViolation: SchemaViolation?

    private typealias Block = SIMD16<UInt8>

    /// The alert that is being read.
    private struct Current {
        var hasLabels = false
        var startsAt: PostedTime?
        var endsAt: PostedTime?
        var generatorURL: Range<Int> = 0..<0
        /// The first value that cannot be read.
        var fault: BodyError?
    }

    /// A parsed timestamp, and the position of its JSON text in the body.
    private struct ReadTime {
        var json: Range<Int> = 0..<0
        var value: PostedTime?
    }

    private enum Field { case labels, annotations, startsAt, endsAt, generatorURL }

    /// Alertmanager's Go type for an element of the list, as its errors name it.
    private static let elementType =
        #"struct { Annotations models.LabelSet "json:\"annotations,omitempty\""; "#
        + #"EndsAt strfmt.DateTime "json:\"endsAt,omitempty\""; "#
        + #"StartsAt strfmt.DateTime "json:\"startsAt,omitempty\"" }"#

    /// Decodes the body. Returns false if it is only whitespace.
    mutating func decode(_ body: Body, into builder: inout AlertBatchBuilder) throws(BodyError) -> Bool {
        skipSpace(body)
        guard at < body.count else { return false }
        switch body[at] {
        case UInt8(ascii: "["): try list(body, into: &builder)
        case UInt8(ascii: "n"): try skipValue(body)
        default: throw BodyError(found: try skipValue(body), wanted: "models.PostableAlerts")
        }
        return true
    }

    private mutating func list(_ body: Body, into builder: inout AlertBatchBuilder) throws(BodyError) {
        at += 1
        if try peek(body) == UInt8(ascii: "]") { return }
        while true {
            if try peek(body) == UInt8(ascii: "{") {
                try alert(body, into: &builder)
            } else {
                reject(BodyError(found: try skipValue(body), wanted: Self.elementType), into: &builder)
            }
            let next = try peek(body)
            at += 1
            if next == UInt8(ascii: "]") { return }
            guard next == UInt8(ascii: ",") else { throw Self.unexpected(next, "after array element") }
        }
    }

    private mutating func alert(_ body: Body, into builder: inout AlertBatchBuilder) throws(BodyError) {
        var current = Current()
        texts.removeAll()
        if try openObject(body) {
            repeat {
                let key = try key(body)
                if let field = texts.withSpan({ Self.field($0.extracting(key)) }) {
                    try member(field, body, &current, into: &builder)
                } else {
                    try skipValue(body)
                }
            } while try !isLastMember(body)
        }
        if let fault = current.fault {
            reject(fault, into: &builder)
        } else if let fault = findSchemaViolation(of: current, index: builder.count) {
            schemaViolation = schemaViolation ?? fault
            builder.endInvalidAlert(because: fault.text)
        } else {
            texts.withSpan {
                builder.endAlert(
                    startsAt: current.startsAt, endsAt: current.endsAt, generatorURL: current.generatorURL,
                    in: $0)
            }
        }
    }

    /// Rejects the current alert, which has a value that cannot be read.
    private mutating func reject(_ fault: BodyError, into builder: inout AlertBatchBuilder) {
        if valueError == nil { valueError = (builder.count, fault) }
        builder.endInvalidAlert(because: fault.text)
    }

    private mutating func findSchemaViolation(of current: Current, index: Int) -> SchemaViolation? {
        let range = current.generatorURL
        if !range.isEmpty, texts.withSpan({ compareBytes($0.extracting(range), validURL.span) }) != 0 {
            let url = text(in: range)
            let bytes = Array(url.utf8)
            guard URIFormat.isValid(bytes) else {
                return .format(path: "\(index).generatorURL", type: "uri", value: url)
            }
            validURL = bytes
        }
        return current.hasLabels ? nil : .required(path: "\(index).labels")
    }

    private func text(in range: Range<Int>) -> String {
        texts.withSpan { String(decoding: $0.extracting(range)) }
    }

    private mutating func member(
        _ field: Field, _ body: Body, _ current: inout Current, into builder: inout AlertBatchBuilder
    ) throws(BodyError) {
        let isNull = try peek(body) == UInt8(ascii: "n")
        if isNull { try skipValue(body) }
        switch field {
        case .labels:
            if isNull { builder.clearLabels() } else { try map(field, body, &current, into: &builder) }
            current.hasLabels = !isNull
        case .annotations:
            if isNull { builder.clearAnnotations() } else { try map(field, body, &current, into: &builder) }
        case .startsAt:
            if isNull { return }
            lastStart = try time(body, &current, after: lastStart)
            current.startsAt = lastStart.value
        case .endsAt:
            if isNull { return }
            lastEnd = try time(body, &current, after: lastEnd)
            current.endsAt = lastEnd.value
        case .generatorURL:
            if isNull { return }
            current.generatorURL = try stringValue(body, &current)
        }
    }

    /// Decodes a string value. Any other type is recorded as an error of the alert, and gives an empty range.
    private mutating func stringValue(_ body: Body, _ current: inout Current) throws(BodyError) -> Range<Int>
    {
        if body[at] == UInt8(ascii: "\"") { return try string(body) }
        let fault = BodyError(found: try skipValue(body), wanted: "string")
        current.fault = current.fault ?? fault
        return 0..<0
    }

    /// Decodes a timestamp. Reuses `last` without parsing if the JSON is identical.
    private mutating func time(
        _ body: Body, _ current: inout Current, after last: ReadTime
    ) throws(BodyError) -> ReadTime {
        let start = at
        let next = body.extracting(droppingFirst: start).extracting(first: last.json.count)
        if !last.json.isEmpty, compareBytes(next, body.extracting(last.json)) == 0 {
            at += next.count
            return last
        }
        let range = try stringValue(body, &current)
        if current.fault != nil { return ReadTime() }
        let json = start..<at
        do throws(TimeError) {
            let parsed = try Timestamp.parseAPI(text(in: range))
            let time = PostedTime(parsed.moment, offset: Int16(clamping: parsed.offsetSeconds / 60))
            return ReadTime(json: json, value: time)
        } catch {
            current.fault = BodyError(text: error.text)
            return ReadTime()
        }
    }

    /// Reads labels or annotations; null counts as an empty value.
    private mutating func map(
        _ field: Field, _ body: Body, _ current: inout Current, into builder: inout AlertBatchBuilder
    ) throws(BodyError) {
        // Alertmanager decodes annotations into an anonymous struct, so its error message has no type name.
        let path = field == .labels ? "Alert.labels" : ".annotations"
        guard body[at] == UInt8(ascii: "{") else {
            let fault = BodyError(found: try skipValue(body), at: path, wanted: "models.LabelSet")
            current.fault = current.fault ?? fault
            return
        }
        guard try openObject(body) else { return }
        repeat {
            let name = try key(body)
            var value = 0..<0
            if try peek(body) == UInt8(ascii: "\"") {
                value = try string(body)
            } else {
                let found = try skipValue(body)
                if found != .null, current.fault == nil {
                    current.fault = BodyError(
                        found: found, at: "\(path).\(text(in: name))", wanted: "string")
                }
            }
            if field == .labels {
                builder.label(name: name, value: value)
            } else {
                builder.annotation(name: name, value: value)
            }
        } while try !isLastMember(body)
    }
}

// JSON syntax.
extension AlertsDecoder {
    private static var end: BodyError { BodyError(text: "unexpected EOF") }

    private static func unexpected(_ byte: UInt8, _ context: String) -> BodyError {
        let character = byte == UInt8(ascii: "'") ? "\\'" : String(Unicode.Scalar(byte))
        return BodyError(text: "invalid character '\(character)' \(context)")
    }

    @inline(always)
    private mutating func skipSpace(_ body: Body) {
        while at < body.count {
            let byte = body[at]
            guard byte <= 0x20 else { return }
            guard byte == 0x20 || byte == 0x0A || byte == 0x0D || byte == 0x09 else { return }
            at += 1
        }
    }

    /// Skips whitespace, and returns the next byte without consuming it.
    @inline(always)
    private mutating func peek(_ body: Body) throws(BodyError) -> UInt8 {
        skipSpace(body)
        guard at < body.count else { throw Self.end }
        return body[at]
    }

    /// Reads the opening brace of an object, and the closing one too if the object is empty.
    /// - Returns: Whether the object has members.
    @inline(always)
    private mutating func openObject(_ body: Body) throws(BodyError) -> Bool {
        at += 1
        guard try peek(body) == UInt8(ascii: "}") else { return true }
        at += 1
        return false
    }

    /// Reads a key and its colon.
    @inline(always)
    private mutating func key(_ body: Body) throws(BodyError) -> Range<Int> {
        let first = try peek(body)
        guard first == UInt8(ascii: "\"") else {
            throw Self.unexpected(first, "looking for beginning of object key string")
        }
        let key = try string(body)
        let next = try peek(body)
        guard next == UInt8(ascii: ":") else { throw Self.unexpected(next, "after object key") }
        at += 1
        return key
    }

    /// Reads the comma or brace after a member.
    @inline(always)
    private mutating func isLastMember(_ body: Body) throws(BodyError) -> Bool {
        let next = try peek(body)
        at += 1
        if next == UInt8(ascii: "}") { return true }
        guard next == UInt8(ascii: ",") else { throw Self.unexpected(next, "after object key:value pair") }
        return false
    }

    /// Decodes a string into `texts`. This fast path also handles common escapes, because Prometheus writes
    /// each `&` in a generator URL as `\u0026`. Rare escapes and errors are left to `unusualString`.
    @inline(always)
    private mutating func string(_ body: Body) throws(BodyError) -> Range<Int> {
        let start = texts.count
        var from = at + 1
        while true {
            let end = Self.endOfPlainText(body, from: from)
            guard end < body.count else { return try unusualString(body) }
            texts.append(contentsOf: body.extracting(from..<end))
            if body[end] == UInt8(ascii: "\"") {
                at = end + 1
                return start..<texts.count
            }
            guard let escape = Self.asciiEscape(body.extracting(end..<body.count)) else {
                return try unusualString(body)
            }
            texts.append(escape.byte)
            from = end + escape.length
        }
    }

    /// The position of the next quote, backslash, control character or invalid UTF-8, or the end.
    @inline(always)
    private static func endOfPlainText(_ body: Body, from start: Int) -> Int {
        let end = endOfPlainASCII(body, from: start)
        return end < body.count && body[end] >= 0x80 ? endOfPlainUnicode(body, from: end) : end
    }

    @inline(never)
    private static func endOfPlainUnicode(_ body: Body, from start: Int) -> Int {
        var from = start
        while from < body.count, body[from] >= 0x80 {
            var end = from + 1
            while end < body.count, body[end] >= 0x80 { end += 1 }
            do {
                _ = try UTF8Span(validating: body.extracting(from..<end))
            } catch {
                return from
            }
            from = endOfPlainASCII(body, from: end)
        }
        return from
    }

    @inline(always)
    private static func endOfPlainASCII(_ body: Body, from start: Int) -> Int {
        var i = start
        while i + Block.scalarCount <= body.count {
            // The optimiser turns this into a single vector load.
            let bytes = body.extracting(i..<i + Block.scalarCount)
            var block = Block()
            for lane in 0..<Block.scalarCount { block[lane] = bytes[lane] }
            let controlsAndUnicode = (block &- Block(repeating: 0x20)) .>= Block(repeating: 0x60)
            let special =
                controlsAndUnicode .| (block .== Block(repeating: 0x22)) .| (block .== Block(repeating: 0x5C))
            let found = unsafeBitCast(special, to: UInt128.self).littleEndian
            if found != 0 { return i + found.trailingZeroBitCount / 8 }
            i += Block.scalarCount
        }
        while i < body.count {
            let byte = body[i]
            if byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "\\") || byte < 0x20 || byte >= 0x80 {
                break
            }
            i += 1
        }
        return i
    }

    /// Decodes the escape sequence at the start of `text`, if it is a common one for an ASCII character.
    private static func asciiEscape(_ text: Span<UInt8>) -> (byte: UInt8, length: Int)? {
        guard text.count >= 6, text[0] == UInt8(ascii: "\\") else { return nil }
        switch text[1] {
        case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "/"): return (text[1], 2)
        case UInt8(ascii: "n"): return (0x0A, 2)
        case UInt8(ascii: "u") where text[2] == UInt8(ascii: "0") && text[3] == UInt8(ascii: "0"):
            guard let high = text[4].hexDigitValue, let low = text[5].hexDigitValue, high < 8 else {
                return nil
            }
            return (UInt8(high << 4 | low), 6)
        default: return nil
        }
    }

    /// Decodes a string with rare escapes or errors, from its opening quote.
    @inline(never)
    private mutating func unusualString(_ body: Body) throws(BodyError) -> Range<Int> {
        var text: [UInt8] = []
        try readValue(body) { (reader) throws(JSONError) in
            let slice = try reader.string()
            reader.append(slice, to: &text)
        }
        texts.append(text)
        return texts.count - text.count..<texts.count
    }

    /// Skips a value and returns its kind.
    @inline(never)
    @discardableResult
    private mutating func skipValue(_ body: Body) throws(BodyError) -> JSONReader.Kind {
        var kind = JSONReader.Kind.null
        try readValue(body) { (reader) throws(JSONError) in
            kind = try reader.kind()
            try reader.skip()
        }
        return kind
    }

    /// Reads the next value with the general `JSONReader`, and advances past it.
    private mutating func readValue(
        _ body: Body, _ read: (inout JSONReader) throws(JSONError) -> Void
    ) throws(BodyError) {
        let rest = body.extracting(at..<body.count)
        do throws(JSONError) {
            at += try rest.withUnsafeBufferPointer { (bytes) throws(JSONError) -> Int in
                var reader = JSONReader(bytes)
                try read(&reader)
                return reader.position
            }
        } catch {
            throw BodyError(error)
        }
    }

    /// The field of a key, as Go's encoding/json matches it.
    private static func field(_ key: Span<UInt8>) -> Field? {
        if matches(key, "labels") { return .labels }
        if matches(key, "annotations") { return .annotations }
        if matches(key, "startsAt") { return .startsAt }
        if matches(key, "endsAt") { return .endsAt }
        return matches(key, "generatorURL") ? .generatorURL : nil
    }

    /// Compares a key with a name of ASCII letters, ignoring case.
    @inline(always)
    private static func matches(_ key: Span<UInt8>, _ name: String) -> Bool {
        guard key.count == name.utf8.count else { return false }
        let letters = name.utf8.span
        for i in letters.indices where key[i] | 0x20 != letters[i] | 0x20 { return false }
        return true
    }
}
