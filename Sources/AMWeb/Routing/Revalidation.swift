internal import AMCore
internal import AMMessages
internal import AMText

/// Responds with 304 to a client that has the current version of a list. Only a request with `If-None-Match`
/// gets an `ETag`, so that other clients do not pay for computing it.
struct Revalidation: Sendable {
    private let known: [String]
    private let startedAt: Timestamp

    init(_ request: HTTPRequest, _ options: WebOptions) {
        known = request.headers.values("If-None-Match")
        startedAt = options.startedAt
    }

    /// - Parameter digest: Changes whenever the list does, as long as the configuration stays the same.
    func respond(
        _ context: ResponseContext, digest: @autoclosure () -> ContentDigest, list: () -> HTTPResponse
    ) -> HTTPResponse {
        if known.isEmpty { return list() }
        var digest = digest()
        digest.add(startedAt)
        digest.add(context.view.generation)
        return respond(digest, list)
    }

    /// The response, or 304, with an `ETag`. The tag is weak because it does not depend on the compression.
    /// Source: RFC 9110 §13.1.2.
    func respond(_ digest: ContentDigest, _ make: () -> HTTPResponse) -> HTTPResponse {
        let tag = "\"\(String(digest.value, radix: 16))\""
        let isKnown = known.flatMap { $0.split(separator: ",") }.contains {
            [tag, "W/" + tag, "*"].contains($0.trimmingBlanks())
        }
        var response = isKnown ? Responses.empty(304) : make()
        response.headers.add("ETag", "W/" + tag)
        return response
    }
}
