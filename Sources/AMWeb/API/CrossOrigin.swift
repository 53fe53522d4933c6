internal import AMBytes
internal import AMCore
internal import AMMessages
internal import AMText

/// The CORS policy for a request: what scripts on other web pages may do with the API.
/// Source: rs/cors with Alertmanager's defaults.
enum CrossOrigin: Sendable, Equatable {
    /// Every page may send the request, without credentials. Only signed links have this policy.
    case any
    /// The access file lists the request's origin. Its pages have the rights of the signed-in user.
    case listed(String)
    /// `--web.cors.origin` matches this origin. Its pages may send any header, but not the browser's credentials.
    case matched(String)
    case refused

    static func isPreflight(_ request: HTTPRequest) -> Bool {
        request.method == "OPTIONS" && !(request.headers["Access-Control-Request-Method"] ?? "").isEmpty
    }

    /// Whether all browsers send a preflight before this request if it is cross-origin.
    static func needsPreflight(_ request: HTTPRequest) -> Bool {
        if request.method == "DELETE" { return true }
        // A `Content-Type` with several types, such as `application/json;, text/plain`, may skip the
        // preflight, because browsers disagree on which type they check.
        let type = request.headers.values("Content-Type").joined(separator: ",")
        return !type.utf8.contains(UInt8(ascii: ","))
            && String(type.prefix { $0 != ";" }).trimmingWhiteSpace().equalsIgnoringASCIICase(
                "application/json")
    }

    /// The response to a preflight request.
    func preflight(_ request: HTTPRequest) -> HTTPResponse {
        var response = Responses.empty(204)
        response.headers.add(
            "Vary", "Origin, Access-Control-Request-Method, Access-Control-Request-Headers")
        let method = request.headers["Access-Control-Request-Method"] ?? ""
        let asked = request.headers.values("Access-Control-Request-Headers").joined(separator: ",")
        guard request.headers["Origin"] != nil, methods.contains(method), areHeadersAllowed(asked) else {
            return response
        }
        allow(&response)
        response.headers.add("Access-Control-Allow-Methods", method)
        if !asked.isEmpty { response.headers.add("Access-Control-Allow-Headers", asked) }
        if case .matched = self { response.headers.add("Access-Control-Max-Age", "600") }
        return response
    }

    /// Adds the headers that every response of the API has.
    func mark(_ response: HTTPResponse, hasOrigin: Bool) -> HTTPResponse {
        var marked = response
        if hasOrigin { allow(&marked) }
        marked.headers["Cache-Control"] = "no-store"
        marked.headers["Vary"] = "Origin"
        return marked
    }

    private var methods: [String] {
        switch self {
        case .any: ["GET", "HEAD", "POST"]
        case .listed, .matched: ["GET", "HEAD", "POST", "DELETE"]
        case .refused: []
        }
    }

    /// Whether all headers in `asked`, the value of `Access-Control-Request-Headers`, are allowed. They must
    /// be in lower case and sorted, as browsers send them.
    private func areHeadersAllowed(_ asked: String) -> Bool {
        if case .matched = self { return true }
        let headers =
            ["accept"] + (self == .any ? [] : ["authorization"]) + ["content-type", "x-requested-with"]
        var next = 0
        for name in asked.split(separator: ",").map({ $0.trimmingBlanks() }) where !name.isEmpty {
            guard let at = headers[next...].firstIndex(of: name) else { return false }
            next = at + 1
        }
        return true
    }

    private func allow(_ response: inout HTTPResponse) {
        switch self {
        case .any: response.headers["Access-Control-Allow-Origin"] = "*"
        case .listed(let origin):
            response.headers["Access-Control-Allow-Origin"] = origin
            response.headers["Access-Control-Allow-Credentials"] = "true"
        case .matched(let origin): response.headers["Access-Control-Allow-Origin"] = origin
        case .refused: break
        }
    }
}
