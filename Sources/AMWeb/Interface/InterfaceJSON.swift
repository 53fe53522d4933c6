internal import AMCore
internal import AMMessages
internal import AMText

/// Helpers for JSON members that several endpoints write.
extension JSONObject {
    /// Adds a time, unless it is nil.
    mutating func time(_ key: String, _ value: Timestamp?) {
        if let value { text(key, value.apiText()) }
    }

    mutating func integers(_ key: String, _ values: [Int]) {
        value(key, .array(values.map { .number(String($0)) }))
    }

    /// An object of numbers, sorted by name.
    mutating func counts(_ key: String, _ counts: [String: Int]) {
        value(key, .object(counts.sorted { $0.key < $1.key }.map { ($0.key, .number(String($0.value))) }))
    }

    mutating func counts(_ key: String, _ alerts: SuppressionCounts) {
        counts(
            key,
            [
                "active": alerts.active, "silenced": alerts.silenced, "inhibited": alerts.inhibited,
                "muted": alerts.muted,
            ])
    }

    mutating func muting(_ muting: MutingReader.Muting) {
        texts("mutedBy", muting.intervals)
        time("mutedUntil", muting.until)
    }

    /// A matcher as in a silence.
    init(matcher: Matcher) {
        self.init()
        bool("isEqual", matcher.op == .equal || matcher.op == .regexp)
        bool("isRegex", matcher.op == .regexp || matcher.op == .notRegexp)
        text("name", matcher.name)
        text("value", matcher.value)
    }
}

/// Writes a list of objects, one at a time.
struct ObjectList: ResponseWriter {
    private let count: Int
    private let object: @Sendable (Int) -> JSONObject
    private var next = 0

    init<Element: Sendable>(_ elements: [Element], _ object: @escaping @Sendable (Element) -> JSONObject) {
        count = elements.count
        self.object = { object(elements[$0]) }
    }

    var response: HTTPResponse { StreamedBody.response(self) }

    mutating func append(to out: inout [UInt8]) -> Bool {
        out.append(UInt8(ascii: next == 0 ? "[" : ","))
        if next < count { object(next).append(to: &out) }
        next += 1
        if next >= count { out += "]\n".utf8 }
        return next < count
    }
}

/// A JSON object in the body of a request.
struct PostedObject {
    /// The maximum size of the body, in bytes.
    private static let maxBytes = 1 << 20

    private let value: JSONValue
    /// The prefix of member names in error messages.
    private let prefix: String

    init(_ value: JSONValue, at path: String? = nil) throws(APIError) {
        guard value.object != nil else { throw APIError(text: "\(path ?? "the body") must be an object") }
        self.value = value
        prefix = path.map { $0 + "." } ?? ""
    }

    var keys: [String] { (value.object ?? []).map { $0.0 } }

    /// Handles a read-only request: parses the body, and calls `respond` with it and a view.
    static func read(
        _ request: HTTPRequest, name: String,
        _ respond: @escaping @Sendable (PostedObject, ResponseContext) throws(APIError) -> HTTPResponse
    ) -> WebAction {
        act(on: request, name: name) { (body, context) throws(APIError) in
            .respond(try respond(body, context))
        }
    }

    /// Like `read`, but for a request that may change something.
    static func act(
        on request: HTTPRequest, name: String,
        _ respond: @escaping @Sendable (PostedObject, ResponseContext) throws(APIError) -> WebAction
    ) -> WebAction {
        if let rejection = problem(request, name: name) { return .respond(rejection) }
        return .inspect { context in
            do throws(APIError) {
                return try respond(try PostedObject(try parse(request.body)), context)
            } catch {
                return .respond(Responses.problem(400, error.text))
            }
        }
    }

    /// The error response for a body that is missing, has the wrong type or is too large. Otherwise nil.
    static func problem(_ request: HTTPRequest, name: String) -> HTTPResponse? {
        if let rejection = RequestBody.problem(request, name: name) { return rejection }
        return request.body.count > maxBytes
            ? Responses.problem(413, "the body is larger than \(maxBytes >> 20) MiB") : nil
    }

    static func parse(_ body: [UInt8]) throws(APIError) -> JSONValue {
        do throws(JSONError) {
            return try JSONValue(parsing: body)
        } catch {
            throw APIError(text: "the body is not JSON: " + error.text)
        }
    }

    /// A member, which is required unless it has a default.
    /// - Parameter expected: What `convert` accepts, for the error text.
    func member<Value>(
        _ key: String, _ expected: String, default standard: Value? = nil, _ convert: (JSONValue) -> Value?
    ) throws(APIError) -> Value {
        let given = value[key] ?? .null
        guard let result = given.isNull ? standard : convert(given) else {
            throw APIError(text: "\(prefix)\(key) must be \(expected)")
        }
        return result
    }
}
