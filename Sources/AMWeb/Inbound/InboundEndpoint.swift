internal import AMBytes
internal import AMCore
internal import AMText

/// The routes of `inbound_webhooks`. Most of their senders can set no header, so they get a signed URL.
enum InboundEndpoint {
    static let postPath = Endpoint.ownRoot + "inbound/{name}"
    static let urlPath = Endpoint.ownRoot + "inbound-url"
    /// Below the base of signed links; the token follows.
    static let signedPath = "/inbound/"

    /// POST /api/amserver/v1/inbound/NAME.
    static func post(_ call: inout EndpointCall) -> WebAction {
        let (name, body) = (call.parameter, call.request.body)
        return .convert { take(body, for: name, $0) }
    }

    /// POST /inbound/TOKEN.
    static func signed(_ call: inout EndpointCall) -> WebAction {
        let token = InboundToken(String(call.parameter.dropLast(call.parameter.hasSuffix("/") ? 1 : 0)))
        let body = call.request.body
        return .decode { context in
            guard let name = token.claimedName, context.view.settings.ackKeys.map(token.isSigned) == true
            else {
                let text = "the signature of this URL is wrong; amtool inbound url prints the current one"
                return refuse(.signature, text, token.claimedName ?? "", context)
            }
            return .convert { take(body, for: name, $0) }
        }
    }

    /// GET /api/amserver/v1/inbound-url.
    static func url(_ call: inout EndpointCall) -> WebAction {
        let (name, base) = (call.query.last("name") ?? "", call.options.ackBaseURL)
        return .decode { context in
            guard context.configuration.inboundWebhooks[name] != nil else {
                return .answer(Responses.problem(404, unknown(name)))
            }
            guard let keys = context.view.settings.ackKeys else {
                return .answer(
                    Responses.problem(404, "a signed URL needs the server's flag --web.ack-key-file"))
            }
            var out = JSONObject()
            out.text("url", base + signedPath + InboundToken(signing: name, with: keys).text)
            return .answer(Responses.json(200, out.body()))
        }
    }

    private static func take(_ body: [UInt8], for name: String, _ context: ResponseContext) -> WebAction {
        guard let webhook = context.configuration.inboundWebhooks[name] else {
            return refuse(.name, unknown(name), name, context)
        }
        do throws(InboundFault) {
            let (alerts, warnings) = try webhook.alerts(from: body, at: context.now.wall)
            var batch = AlertBatch(alerts: alerts, now: context.now.wall)
            batch.log += warnings.map {
                LogLine(
                    .warn, "Left out a part of an inbound webhook's body", component: "api",
                    [LogField("webhook", name), LogField("err", $0)])
            }
            return .input({ [batch] in .alerts(batch, $0) }, answer: PostAlerts.answer)
        } catch {
            return refuse(.body, error.text, name, context)
        }
    }

    private static func unknown(_ name: String) -> String {
        "no inbound webhook is named \(Quote.quote(Truncate.runes(name, 200).text))"
    }

    private static func refuse(
        _ reason: RefusedBodies.Reason, _ text: String, _ name: String, _ context: ResponseContext
    ) -> WebAction {
        let refusal = RefusedBodies.Refusal(
            name: name, reason: reason, text: text, configured: context.configuration.inboundWebhooks)
        return .refuse(refusal, Responses.problem(reason.status, text))
    }
}
