internal import AMBytes
internal import AMCore
package import AMMessages
internal import AMText

/// The inbound webhook that a request is meant for, by its path alone.
enum InboundTarget {
    case named(String)
    case signed(InboundToken)

    /// - Parameter path: Without the route prefix.
    init?(path: Substring) {
        func rest(after stem: String) -> String? {
            path.hasPrefix(stem)
                ? String(path.dropFirst(stem.count).dropLast(path.hasSuffix("/") ? 1 : 0)) : nil
        }
        if let token = rest(after: InboundEndpoint.signedPath) {
            self = .signed(InboundToken(token))
        } else if let name = rest(after: InboundEndpoint.namedPath) {
            self = .named(name)
        } else {
            return nil
        }
    }

    var name: String {
        switch self {
        case .named(let name): name
        case .signed(let token): token.claimedName ?? ""
        }
    }

    func hasWrongSignature(_ context: ResponseContext) -> Bool {
        guard case .signed(let token) = self else { return false }
        return token.claimedName == nil || context.view.settings.ackKeys.map(token.isSigned) != true
    }
}

extension WebApp {
    /// The maximum size of the body of a request to an acknowledgement link or a signed calendar URL, in
    /// bytes.
    private static let maxLinkBodyBytes = 64 << 10

    /// Decides how to read the body of a request whose headers have arrived. Signed paths are reachable
    /// without a login, so rejecting a request to them must be cheap.
    package func bodyPolicy(of request: HTTPRequest, _ context: () -> ResponseContext) -> BodyPolicy {
        guard let path = path(of: request) else { return .read }
        if let target = InboundTarget(path: path) {
            return target.hasWrongSignature(context()) ? .skip : .read
        }
        return Endpoint.links.contains { path.hasPrefix($0.stem) }
            ? .readAtMost(Self.maxLinkBodyBytes) : .read
    }

    /// Describes a rejected request to an inbound webhook, whether the endpoint rejected it or an earlier
    /// check did.
    /// - Returns: Nil if the request has succeeded or is not for an inbound webhook.
    package func rejection(
        of request: HTTPRequest, with response: HTTPResponse, _ context: () -> ResponseContext
    )
        -> RejectedBodies.Rejection?
    {
        guard response.status >= 400, let target = path(of: request).flatMap(InboundTarget.init) else {
            return nil
        }
        let context = context()
        let reason =
            target.hasWrongSignature(context) ? .signature : RejectedBodies.Reason(status: response.status)
        return RejectedBodies.Rejection(
            name: target.name, reason: reason, status: response.status,
            text: response.status == 405
                ? "the method is \(request.method), not POST or PUT" : response.cause,
            configured: context.configuration.inboundWebhooks)
    }

    private func path(of request: HTTPRequest) -> Substring? {
        guard let path = RequestTarget(request.target)?.cleaned.path, path.hasPrefix(options.routePrefix)
        else {
            return nil
        }
        return path.dropFirst(options.routePrefix.count)
    }
}

extension HTTPResponse {
    fileprivate var cause: String {
        guard case .bytes(let sent) = body else { return "" }
        let bytes = Gzip.decompress(sent, limit: 1 << 20) ?? sent
        return ((try? JSONValue(parsing: bytes))?.string ?? GoUTF8.string(bytes)).trimmingWhiteSpace()
    }
}
