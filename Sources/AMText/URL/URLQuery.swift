/// Parses and encodes the parameters of a query, `a=b&c=d`.
/// Source: Go net/url ParseQuery.
package enum URLQuery {
    /// The maximum number of parameters of one query. Source: Go net/url urlmaxqueryparams.
    private static let maximumParameters = 10_000

    /// The decoded parameters in order, without the invalid ones, and an error if there are any.
    package static func parse(_ query: String) -> (parameters: [(String, String)], error: String?) {
        var query = query
        return query.withUTF8 { parse($0) }
    }

    /// The decoded parameters in order, without the invalid ones, and an error if there are any.
    /// The query may have any bytes; invalid UTF-8 becomes U+FFFD after decoding.
    package static func parse(
        _ query: UnsafeBufferPointer<UInt8>
    ) -> (parameters: [(String, String)], error: String?) {
        var parameters: [(String, String)] = []
        var error: String?
        if query.count(where: { $0 == UInt8(ascii: "&") }) >= maximumParameters {
            return ([], "number of URL query parameters exceeded limit")
        }
        for part in query.split(separator: UInt8(ascii: "&")) {
            if part.contains(UInt8(ascii: ";")) {
                error = "invalid semicolon separator in query"
                continue
            }
            let equals = part.firstIndex(of: UInt8(ascii: "=")) ?? part.endIndex
            let value = part[min(equals + 1, part.endIndex)...]
            do throws(URLError.Reason) {
                parameters.append((try component(part[..<equals]), try component(value)))
            } catch let reason {
                error = error ?? reason.text
            }
        }
        return (parameters, error)
    }

    private static func component(
        _ bytes: Slice<UnsafeBufferPointer<UInt8>>
    ) throws(URLError.Reason) -> String {
        GoUTF8.string(try URLEscape.decode(UnsafeBufferPointer(rebasing: bytes), .queryComponent))
    }

    /// Sorts parameters by name and keeps the order of those with the same name.
    /// Source: Go net/url Values.Encode.
    package static func sorted(_ parameters: [(String, String)]) -> [(String, String)] {
        parameters.enumerated()
            .sorted { a, b in
                a.element.0.utf8.elementsEqual(b.element.0.utf8)
                    ? a.offset < b.offset
                    : a.element.0.utf8.lexicographicallyPrecedes(b.element.0.utf8)
            }
            .map(\.element)
    }

    /// Encodes parameters as a query, in order.
    package static func encode(_ parameters: [(String, String)]) -> String {
        parameters.map { URLEscape.queryComponent($0.0) + "=" + URLEscape.queryComponent($0.1) }
            .joined(separator: "&")
    }
}
