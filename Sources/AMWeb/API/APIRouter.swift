internal import AMBytes
internal import AMCore
internal import AMText

/// Routes the API v2.
/// Source: go-openapi/runtime's middleware with Alertmanager's description of the API.
struct APIRouter {
    /// The operations of the API.
    enum Operation: Equatable {
        case status, receivers, alerts, groups, silences
        case silence(id: String)

        /// Shape: sorted.
        var methods: [String] {
            switch self {
            case .status, .receivers, .groups: ["GET"]
            case .alerts, .silences: ["GET", "POST"]
            case .silence: ["DELETE", "GET"]
            }
        }
    }

    let options: WebOptions
    let request: HTTPRequest
    let target: RequestTarget
    /// Without the prefix, still escaped.
    let path: String
    /// The user of basic authentication.
    var basicUser: String?

    private static let root = "/api/v2/"

    func route() -> WebRoute {
        let handler = handlerLabel
        if CrossOrigin.isPreflight(request) {
            return WebRoute(.answer(CrossOrigin.preflight(request)), handler: handler, isAPI: true)
        }
        let hasOrigin = request.headers["Origin"] != nil
        let isGzipWanted = request.method == "GET" && Compression.isWanted(request)
        var route = operate()
        route.action = route.action.mapAnswer { answer in
            let marked = CrossOrigin.mark(answer, hasOrigin: hasOrigin)
            return isGzipWanted ? Compression.compress(marked) : marked
        }
        return WebRoute(route.action, handler: handler, isAPI: true, log: route.log)
    }

    private var operation: Operation? {
        var rest = Substring(path.utf8.dropFirst(Self.root.utf8.count))
        if rest.hasSuffix("/") { rest.removeLast() }
        switch rest {
        case "status": return .status
        case "receivers": return .receivers
        case "alerts": return .alerts
        case "alerts/groups": return .groups
        case "silences": return .silences
        default:
            guard rest.hasPrefix("silence/") else { return nil }
            let id = rest.dropFirst("silence/".count)
            guard !id.isEmpty, !id.contains("/") else { return nil }
            return .silence(id: URLEscape.decodePathSegment(String(id)) ?? String(id))
        }
    }

    /// The `handler` label of the metrics; all unknown paths share one.
    private var handlerLabel: String {
        if path.hasPrefix(Self.root + "silence/") { return Self.root + "silence/{silenceID}" }
        return operation == nil ? Self.root + "*" : path
    }

    private func operate() -> (action: WebAction, log: [LogLine]) {
        guard let operation else {
            return (.answer(Responses.framework(404, "path \(path) was not found")), [])
        }
        guard operation.methods.contains(request.method) else {
            return (.answer(notAllowed(operation.methods)), [])
        }
        if request.method == "GET", !MediaType.acceptsJSON(request) {
            let text = "unsupported media type requested, only [application/json] are available"
            return (.answer(Responses.framework(406, text)), [])
        }
        if request.method != "GET", operation != .alerts, let refusal = options.interface.readOnlyRefusal {
            return (.answer(refusal), [])
        }
        var reader = QueryReader(dialect: options.dialect, query: QueryParameters(target.query))
        let action = perform(operation, &reader)
        return (action, reader.log)
    }

    private func notAllowed(_ methods: [String]) -> HTTPResponse {
        let allowed = methods.reversed().joined(separator: ",")
        var answer = Responses.framework(
            405, "method \(request.method) is not allowed, but [\(allowed)] are")
        answer.headers.add("Allow", allowed)
        return answer
    }

    /// Whom the history names for a change.
    private var actor: String? { options.interface.user(of: request) ?? basicUser }

    private var revalidation: Revalidation { Revalidation(request, options) }

    private func perform(_ operation: Operation, _ reader: inout QueryReader) -> WebAction {
        do throws(APIError) {
            switch (operation, request.method) {
            case (.status, _): return StatusEndpoint(options: options).get()
            case (.receivers, _):
                return ReceiversEndpoint.get(matchers: try reader.receiverMatchers())
            case (.alerts, "GET"):
                return AlertsEndpoint(options: options).get(try reader.alerts(), revalidation)
            case (.alerts, _): return PostAlerts(options: options).post(request)
            case (.groups, _):
                let muted = reader.query.bool("muted", default: true)
                return GroupsEndpoint(options: options).get(try reader.alerts(), muted: muted, revalidation)
            case (.silences, "GET"): return SilencesEndpoint.list(try reader.silences(), revalidation)
            case (.silences, _):
                return SilencesEndpoint.post(request, user: options.interface.user(of: request), by: actor)
            case (.silence(let id), let method):
                guard UUIDForm.isValid(id) else {
                    let text = "silenceID in path must be of type uuid: \(Quote.quote(id))"
                    return .answer(Responses.framework(422, code: 601, text))
                }
                if method == "GET" { return SilencesEndpoint.get(id: id) }
                return SilencesEndpoint.delete(id: id, by: actor)
            }
        } catch {
            return .answer(Responses.problem(400, error.text))
        }
    }
}

/// A mistake in a request, with Alertmanager's error text.
struct APIError: Error, Equatable {
    var text: String
}

/// The forms of a UUID that the schema accepts. Source: google/uuid Parse, by go-openapi/strfmt.
enum UUIDForm {
    /// Whether a text is a UUID: with dashes, without, after `urn:uuid:`, or in braces; in any case.
    static func isValid(_ text: String) -> Bool {
        let bytes = Array(text.utf8)
        switch bytes.count {
        case 32: return bytes.allSatisfy { hexDigit($0) != nil }
        case 36: return isDashed(bytes[...])
        case 38:
            return bytes[0] == UInt8(ascii: "{") && bytes[37] == UInt8(ascii: "}") && isDashed(bytes[1..<37])
        case 45:
            let start = String(decoding: bytes[..<9], as: UTF8.self)
            return start.lowercased() == "urn:uuid:" && isDashed(bytes[9...])
        default: return false
        }
    }

    private static func isDashed(_ bytes: ArraySlice<UInt8>) -> Bool {
        for (i, byte) in bytes.enumerated() {
            let isDash = [8, 13, 18, 23].contains(i)
            if isDash ? byte != UInt8(ascii: "-") : hexDigit(byte) == nil { return false }
        }
        return true
    }
}
