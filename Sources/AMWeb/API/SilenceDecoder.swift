internal import AMCore
internal import AMText

/// Reads the body of POST /silences.
///
/// Keys are matched as in Go's encoding/json. Missing fields are reported in the order of the schema.
struct SilenceDecoder {
    private struct PostedMatcher {
        var name: String?
        var value: String?
        var isRegex: Bool?
        var isEqual = true
    }

    private var id = ""
    private var matchers: [PostedMatcher]?
    private var startsAt: Timestamp?
    private var endsAt: Timestamp?
    private var createdBy: String?
    private var comment: String?
    /// Nil if the member is missing or null.
    private var annotations: [Label]?

    enum Outcome {
        case draft(SilenceDraft)
        case refused(SchemaViolation)
    }

    /// - Precondition: The body is not empty.
    static func decode(_ body: [UInt8]) throws(BodyError) -> Outcome {
        var decoder = SilenceDecoder()
        let isPresent = try body.withUnsafeBufferPointer { (bytes) throws(BodyError) -> Bool in
            var reader = JSONReader(bytes)
            if reader.isAtEnd() { return false }
            // Check the syntax first, so that invalid JSON is reported even if a type error comes before it.
            var whole = reader
            try json { () throws(JSONError) in try whole.skip() }
            try decoder.silence(&reader)
            return true
        }
        return isPresent ? decoder.outcome() : .refused(.required(path: "silence"))
    }

    private func outcome() -> Outcome {
        guard let comment else { return .refused(.required(path: "comment")) }
        guard let createdBy else { return .refused(.required(path: "createdBy")) }
        guard let endsAt else { return .refused(.required(path: "endsAt")) }
        guard let matchers else { return .refused(.required(path: "matchers")) }
        if matchers.isEmpty { return .refused(.tooShort(path: "matchers")) }
        var drafts: [SilenceDraft.DraftMatcher] = []
        for (i, posted) in matchers.enumerated() {
            guard let isRegex = posted.isRegex else {
                return .refused(.required(path: "matchers.\(i).isRegex"))
            }
            guard let name = posted.name else { return .refused(.required(path: "matchers.\(i).name")) }
            guard let value = posted.value else { return .refused(.required(path: "matchers.\(i).value")) }
            let op = MatchOperator(isEqual: posted.isEqual, isRegex: isRegex)
            drafts.append(SilenceDraft.DraftMatcher(name: name, value: value, op: op))
        }
        guard let startsAt else { return .refused(.required(path: "startsAt")) }
        var draft = SilenceDraft(
            id: id, matchers: drafts, startsAt: startsAt, endsAt: endsAt, createdBy: createdBy,
            comment: comment, annotations: LabelSet(annotations ?? []))
        draft.keepsAnnotations = annotations == nil
        return .draft(draft)
    }
}

extension SilenceDecoder {
    /// The Go type that Alertmanager's error message names if the body is not an object.
    private static let bodyType = #"struct { ID string "json:\"id,omitempty\"" }"#

    private mutating func silence(_ reader: inout JSONReader) throws(BodyError) {
        try Self.object(&reader, nil, wanted: Self.bodyType) { (key, reader) throws(BodyError) in
            switch key {
            case "id": id = try Self.string(&reader, ".id") ?? id
            case "createdby": createdBy = try Self.string(&reader, "Silence.createdBy")
            case "comment": comment = try Self.string(&reader, "Silence.comment")
            case "startsat": startsAt = try Self.time(&reader) ?? startsAt
            case "endsat": endsAt = try Self.time(&reader) ?? endsAt
            case "matchers": matchers = try Self.matchers(&reader)
            case "annotations": try labels(&reader)
            default: try Self.json { () throws(JSONError) in try reader.skip() }
            }
        }
    }

    private mutating func labels(_ reader: inout JSONReader) throws(BodyError) {
        let path = "Silence.annotations"
        if try Self.isNull(&reader) {
            annotations = nil
            return
        }
        var found = annotations ?? []
        try Self.object(&reader, path, wanted: "models.LabelSet", foldsKeys: false) {
            (key, reader) throws(BodyError) in
            found.append(Label(key, try Self.string(&reader, "\(path).\(key)") ?? ""))
        }
        annotations = found
    }

    private static func matchers(_ reader: inout JSONReader) throws(BodyError) -> [PostedMatcher]? {
        let path = "Silence.matchers"
        if try isNull(&reader) { return nil }
        try expect(.array, &reader, path, wanted: "models.Matchers")
        var found: [PostedMatcher] = []
        try json { () throws(JSONError) in try reader.enter() }
        while try json({ () throws(JSONError) in try reader.element(first: found.isEmpty) }) {
            let own = "\(path).\(found.count)"
            if try isNull(&reader) { throw BodyError(found: .null, at: own, wanted: "models.Matcher") }
            found.append(try matcher(&reader, own))
        }
        return found
    }

    private static func matcher(
        _ reader: inout JSONReader, _ path: String
    ) throws(BodyError) -> PostedMatcher {
        var found = PostedMatcher()
        try object(&reader, path, wanted: "models.Matcher") { (key, reader) throws(BodyError) in
            switch key {
            case "name": found.name = try string(&reader, path + ".name")
            case "value": found.value = try string(&reader, path + ".value")
            case "isregex": found.isRegex = try bool(&reader, path + ".isRegex")
            case "isequal": found.isEqual = try bool(&reader, path + ".isEqual") ?? true
            default: try json { () throws(JSONError) in try reader.skip() }
            }
        }
        return found
    }
}

// Values. `path` names the field in Go's error message, or nil if that message names no field.
extension SilenceDecoder {
    private static func json<Value>(_ read: () throws(JSONError) -> Value) throws(BodyError) -> Value {
        do throws(JSONError) {
            return try read()
        } catch {
            throw BodyError(error)
        }
    }

    /// Rejects a value of another kind.
    private static func expect(
        _ kind: JSONReader.Kind, _ reader: inout JSONReader, _ path: @autoclosure () -> String?,
        wanted: String
    ) throws(BodyError) {
        let found = try json { () throws(JSONError) in try reader.kind() }
        if found == kind { return }
        // If the value is invalid JSON, throw the syntax error instead.
        try json { () throws(JSONError) in try reader.skip() }
        throw BodyError(found: found, at: path(), wanted: wanted)
    }

    /// Reads a null, if there is one.
    private static func isNull(_ reader: inout JSONReader) throws(BodyError) -> Bool {
        guard try json({ () throws(JSONError) in try reader.kind() }) == .null else { return false }
        try json { () throws(JSONError) in try reader.null() }
        return true
    }

    /// Calls `member` for each key; for null it does nothing. `foldsKeys` converts the keys to lower case.
    private static func object(
        _ reader: inout JSONReader, _ path: String?, wanted: String, foldsKeys: Bool = true,
        _ member: (String, inout JSONReader) throws(BodyError) -> Void
    ) throws(BodyError) {
        if try isNull(&reader) { return }
        try expect(.object, &reader, path, wanted: wanted)
        try json { () throws(JSONError) in try reader.enter() }
        var isFirst = true
        while let slice = try json({ () throws(JSONError) in try reader.key(first: isFirst) }) {
            let key = reader.text(slice)
            try member(foldsKeys ? key.lowercased() : key, &reader)
            isFirst = false
        }
    }

    private static func string(
        _ reader: inout JSONReader, _ path: @autoclosure () -> String?
    ) throws(BodyError) -> String? {
        if try isNull(&reader) { return nil }
        try expect(.string, &reader, path(), wanted: "string")
        return reader.text(try json { () throws(JSONError) in try reader.string() })
    }

    private static func bool(
        _ reader: inout JSONReader, _ path: @autoclosure () -> String?
    ) throws(BodyError) -> Bool? {
        if try isNull(&reader) { return nil }
        try expect(.bool, &reader, path(), wanted: "bool")
        return try json { () throws(JSONError) in try reader.bool() }
    }

    private static func time(_ reader: inout JSONReader) throws(BodyError) -> Timestamp? {
        guard let text = try string(&reader, nil) else { return nil }
        do throws(TimeError) {
            return try Timestamp.parseAPI(text).moment
        } catch {
            throw BodyError(text: error.text)
        }
    }
}
