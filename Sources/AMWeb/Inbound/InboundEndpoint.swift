internal import AMBytes
internal import AMCore
internal import AMMessages
internal import AMText

/// The endpoints of `inbound_webhooks`, which turn requests of other services into alerts. Most of those
/// services cannot set an `Authorization` header, so each webhook also has a signed URL.
enum InboundEndpoint {
    static let namedPath = Endpoint.ownRoot + "inbound/"
    static let postPath = namedPath + "{name}"
    static let urlPath = Endpoint.ownRoot + "inbound-url"
    /// The path below the base URL of signed links. The token follows it.
    static let signedPath = "/inbound/"

    /// POST and PUT /api/amserver/v1/inbound/NAME.
    static func post(_ call: inout EndpointCall) -> WebAction {
        let (name, request) = (call.parameter, call.request)
        return .convert { convertAndSubmit(request, for: name, $0) }
    }

    /// POST and PUT /inbound/TOKEN.
    static func signed(_ call: inout EndpointCall) -> WebAction {
        let (target, request) = (InboundTarget(path: (signedPath + call.parameter)[...]), call.request)
        return .decode { context in
            guard let target, !target.hasWrongSignature(context) else {
                let text = "the signature of this URL is wrong; amtool inbound url prints the current one"
                return .respond(Responses.problem(403, text))
            }
            return .convert { convertAndSubmit(request, for: target.name, $0) }
        }
    }

    /// GET /api/amserver/v1/inbound-url.
    static func url(_ call: inout EndpointCall) -> WebAction {
        let (name, base) = (call.query.last("name") ?? "", call.options.ackBaseURL)
        return .decode { context in
            guard context.configuration.inboundWebhooks[name] != nil else {
                return .respond(Responses.problem(404, unknown(name)))
            }
            guard let keys = context.view.settings.ackKeys else {
                return .respond(
                    Responses.problem(404, "a signed URL needs the server's flag --web.ack-key-file"))
            }
            var out = JSONObject()
            out.text("url", base + signedPath + InboundToken(signing: name, with: keys).text)
            return .respond(Responses.json(200, out.body()))
        }
    }

    private static func convertAndSubmit(_ request: HTTPRequest, for name: String, _ context: ResponseContext)
        -> WebAction
    {
        guard let webhook = context.configuration.inboundWebhooks[name] else {
            return .respond(Responses.problem(404, unknown(name)))
        }
        let (query, now) = (RequestTarget(request.target)?.query ?? "", context.uncorrectedWall)
        do throws(InboundFault) {
            let batch = AlertBatch(try webhook.post(from: request.body, query: query, at: now), now: now)
            return .input({ .alerts(batch, $0) }, makeResponse: PostAlerts.response)
        } catch {
            return .respond(Responses.problem(400, error.text))
        }
    }

    private static func unknown(_ name: String) -> String {
        "no inbound webhook is named \(Quote.quote(Truncate.runes(name, 200).text))"
    }
}
