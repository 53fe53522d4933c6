internal import AMCore
internal import AMText

/// The parts of a request's target.
struct RequestTarget: Sendable {
    /// The path as sent, still escaped.
    let path: String
    /// The path with its escapes decoded.
    let decodedPath: String
    /// The query without its question mark, or nil if there is none.
    let query: String?

    /// Nil if the target is invalid.
    init?(_ target: String) {
        var rest = target[...]
        if !rest.hasPrefix("/"), let scheme = rest.firstRange(of: "://") {
            let authority = rest[scheme.upperBound...]
            rest = authority[(authority.firstIndex(of: "/") ?? authority.endIndex)...]
            if rest.isEmpty { rest = "/" }
        }
        if let mark = rest.utf8.firstIndex(of: UInt8(ascii: "?")) {
            path = String(rest[..<mark])
            query = String(rest[rest.utf8.index(after: mark)...])
        } else {
            path = String(rest)
            query = nil
        }
        let decoded = path.utf8.contains(UInt8(ascii: "%")) ? URLEscape.decodePathSegment(path) : path
        guard path.hasPrefix("/"), let decoded else { return nil }
        decodedPath = decoded
    }

    private init(path: String, query: String?) {
        self.path = URLEscape.path(path)
        decodedPath = path
        self.query = query
    }

    /// The same target without empty, `.` and `..` segments in its path.
    var cleaned: RequestTarget {
        let clean = cleanPath
        return clean == decodedPath ? self : RequestTarget(path: clean, query: query)
    }

    /// The query with its question mark, for a redirect.
    var querySuffix: String { query.map { "?" + $0 } ?? "" }

    /// The decoded path without empty, `.` and `..` parts; a trailing slash stays.
    /// Source: Go net/http cleanPath.
    private var cleanPath: String {
        let (slash, dot) = (UInt8(ascii: "/"), UInt8(ascii: "."))
        let bytes = Array(decodedPath.utf8)
        let mayChange = bytes.indices.dropFirst().contains {
            bytes[$0 - 1] == slash && (bytes[$0] == slash || bytes[$0] == dot)
        }
        guard mayChange else { return decodedPath }
        var parts: [Substring] = []
        for part in decodedPath.split(separator: "/", omittingEmptySubsequences: true) {
            if part == ".." {
                if !parts.isEmpty { parts.removeLast() }
            } else if part != "." {
                parts.append(part)
            }
        }
        let joined = "/" + parts.joined(separator: "/")
        return decodedPath.hasSuffix("/") && joined != "/" ? joined + "/" : joined
    }
}

/// The parameters of a query.
struct QueryParameters: Sendable {
    private let pairs: [(String, String)]
    /// Why a part of the query could not be parsed, or nil if all of it was parsed.
    let problem: String?

    /// Leaves out what cannot be parsed.
    init(_ query: String?) { (pairs, problem) = URLQuery.parse(query ?? "") }

    /// Every value of a parameter, in order.
    func all(_ name: String) -> [String] { pairs.filter { $0.0.sameBytes(as: name) }.map(\.1) }

    /// The last value of a parameter, or nil if it is missing or empty.
    func last(_ name: String) -> String? {
        guard let value = all(name).last, !value.isEmpty else { return nil }
        return value
    }

    private static let trueValues: Set<String> = [
        "true", "1", "yes", "ok", "y", "on", "selected", "checked", "t", "enabled",
    ]

    /// A boolean. Unknown words are false; a missing or empty value gives the default.
    /// Source: go-openapi/swag ConvertBool.
    func bool(_ name: String, default standard: Bool) -> Bool {
        last(name).map { Self.trueValues.contains($0.lowercased()) } ?? standard
    }
}
