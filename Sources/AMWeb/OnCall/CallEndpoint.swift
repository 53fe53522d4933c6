internal import AMCore
internal import AMMessages
internal import AMText

/// POST /ack/TOKEN/call: Twilio reports the key that was pressed during a call, and speaks the response.
///
/// If the status is not 200, Twilio only says "application error". So failures are explained in a 200
/// response, and only an invalid token gets an error status.
///
/// The token authorises the request. Twilio's own signature is not checked, because that would add no
/// security and would fail behind proxies.
enum CallEndpoint {
    /// How much of the form is read, in bytes. Twilio's forms are less than a tenth of this.
    private static let maxFormBytes = 16_384

    private static let readOnly = "This server is read-only. Alerts cannot be acknowledged here."

    static func post(_ call: inout EndpointCall) -> WebAction {
        let (options, press) = (call.options, ButtonPress(token: call.parameter, via: .call))
        let form = QueryParameters(String(decoding: call.request.body.prefix(maxFormBytes), as: UTF8.self))
        let key = form.last("Digits").flatMap(CallKey.init)
        return .decode { context in
            guard
                press.token == ButtonPress.testToken
                    || context.view.settings.ackKeys?.link(from: press.token) != nil
            else { return .respond(say(AckNotice.invalid(.call).text, status: 403)) }
            if options.interface.isReadOnly { return .respond(say(readOnly)) }
            let retryURL = AckLink.callURL(base: options.ackBaseURL, token: press.token)
            guard let key else { return .respond(say(CallKey.prompt(), thenAsk: retryURL)) }
            return .inspect { context in
                guard key == .acknowledge else { return escalate(press, context, retryURL) }
                let sizeLimit = options.interface.maxSilenceBytes
                switch press.decide(in: context.view, at: context.now.wall, sizeLimit: sizeLimit) {
                case .respond(let result): return .respond(say(result.notice.text))
                case .submit(let draft):
                    let name: String = context.view.settings.publicName(ofAuthor: draft.createdBy)
                    return .input({ .setSilence(draft, $0) }) {
                        speak(PressResult($0, to: draft, naming: name), retryURL)
                    }
                }
            }
        }
    }

    private static func escalate(_ press: ButtonPress, _ context: ResponseContext, _ retryURL: String)
        -> WebAction
    {
        let (view, now) = (context.view, context.now.wall)
        let linked: LinkedAlerts
        do throws(PressResult) {
            linked = try press.alerts(in: view, at: now)
        } catch {
            return .respond(say(error.notice.text))
        }
        let request = EscalationRequest(
            linked, by: view.settings.author(ofReceiver: linked.receiver),
            seenAt: CallKey.nextStepCutoff(ofCallAt: linked.link.sentAt), in: view, at: now)
        guard request.obstacle == nil else {
            return .respond(say("\(request.notice.text) \(CallKey.prompt())", thenAsk: retryURL))
        }
        let prompt = CallKey.prompt(escalatingTo: request.receivers)
        return request.submit { failure in
            failure.map {
                say("Not escalated. The reason: \($0). \(prompt)", thenAsk: retryURL)
            }
                ?? say(request.notice.text)
        }
    }

    private static func speak(_ result: PressResult, _ retryURL: String) -> HTTPResponse {
        result.kind == .unavailable
            ? say("\(result.notice.text) \(CallKey.prompt())", thenAsk: retryURL) : say(result.notice.text)
    }

    /// - Parameter action: The URL that receives the next key press, or nil to end the call.
    private static func say(_ text: String, thenAsk action: String? = nil, status: Int = 200) -> HTTPResponse
    {
        var twiML = TwiML(saying: text)
        twiML.action = action
        let headers = HTTPFields([
            .init("Content-Type", TwiML.contentType), .init("Cache-Control", "no-store"),
        ])
        return HTTPResponse(status: status, headers: headers, body: .bytes(Array(twiML.xml.utf8)))
    }
}
