import AMConfig
import AMMessages
import AMModel
import AMText

/// Sends each notification as an SMS or a call. An attempt ends when Twilio has accepted the request. Its
/// `Receipt` has the request for polling the delivery status.
/// Source: Twilio's API 2010-04-01, the resources Message and Call.
final class Twilio: SingleRequestIntegration {
    /// How long an SMS may wait in Twilio's queue, in seconds. Twilio's default is ten hours.
    private static let validity = 600

    private let client: HTTPClientOptions
    /// The URL of the account's calls or messages, without `.json`.
    private let resources: String
    private let user: String
    private let token: SecretKey
    private let numbers: [(String, String)]
    private let message: MessageTemplate
    private let builtInMessage: MessageTemplate
    /// The settings of a call, without its text. Nil if the integration sends SMS.
    private let call: TwiML?

    init(_ section: TwilioSection, _ resources: IntegrationResources) throws(ConfigError) {
        client = try HTTPClientOptions(section.http ?? .standard, resources.files)
        var base = section.apiURL?.text ?? ""
        while base.hasSuffix("/") { base.removeLast() }
        self.resources =
            "\(base)/2010-04-01/Accounts/\(section.accountSID)/\(section.isCall ? "Calls" : "Messages")"
        user = section.apiKeySID.isEmpty ? section.accountSID : section.apiKeySID
        token = section.token
        numbers = [("To", section.to), ("From", section.from)]
        message = resources.text(section.message)
        builtInMessage = resources.text(
            BuiltIn.call(section.isCall ? "__telephone_call" : "__telephone_message"))
        var call = TwiML(saying: "")
        (call.times, call.language, call.voice) = (3, section.language, section.voice)
        self.call = section.isCall ? call : nil
    }

    /// Whether a string is a valid Twilio ID, and therefore safe in a URL path.
    static func isSID(_ text: String) -> Bool {
        (1...64).contains(text.utf8.count) && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) }
    }

    var secretFiles: [String?] { [token.path] }

    func request(
        for notification: Notification, _ secrets: SecretValues, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> ServiceRequest {
        var client = client
        client.authorization = .basic(
            username: .inline(user), password: .inline(try token.value(in: secrets)))
        let form = URLQuery.encode(numbers + content(Rendering(notification, over: context)))
        return ServiceRequest(
            url: resources + ".json", body: Array(form.utf8),
            contentType: "application/x-www-form-urlencoded",
            client: client)
    }

    func receipt(for exchange: ServiceExchange) throws(DeliveryFailure) -> Receipt {
        let request = OutgoingRequest(
            method: "GET", url: "\(resources)/\(try TwilioResponse(exchange.response).acceptedSID()).json",
            headers: HTTPFields([.init("User-Agent", exchange.context.userAgent)]),
            options: exchange.request.client,
            timeoutMilliseconds: Int(StatusInquiry.interval.nanoseconds / 1_000_000))
        var receipt = Receipt()
        receipt.statusRequest = StatusRequest(request: request) { TwilioResponse($0).status }
        return receipt
    }

    /// Renders the text. One message may bundle the queued notifications of several groups.
    ///
    /// The built-in template then gets all their alerts as one group. A custom template may expect the alerts
    /// of a single group, so it gets only the most urgent group. An overview of all groups is put before its
    /// output.
    private func text(_ rendering: Rendering, hasBareValues: Bool = true) -> String {
        func render(_ template: MessageTemplate, _ rendering: Rendering) -> String {
            var rendering = rendering
            if call == nil { rendering.data = rendering.data.forSMS(hasBareValues: hasBareValues) }
            return rendering.mainText(template, "message").trimmingWhiteSpace()
        }
        // Count distinct groups: the same group can be bundled twice if several receivers have this number.
        guard Set(rendering.notification.bundled.map(\.groupKey)).count > 1 else {
            return render(message, rendering)
        }
        let all = rendering.notification.asOneGroup
        if render(message, rendering) == render(builtInMessage, rendering) {
            return render(message, Rendering(all, over: rendering.context))
        }
        let overview = TelephoneText(
            all.alerts, groupLabels: all.groupLabels, isSpoken: call != nil, isSMS: call == nil,
            isOverview: true)
        return overview.shortText + " First: " + render(message, rendering)
    }

    private func content(_ rendering: Rendering) -> [(String, String)] {
        let whole = text(rendering)
        let fitted: TwilioText
        if var call {
            call.action = rendering.notification.buttonToken.map {
                AckLink.callURL(base: rendering.context.ackBaseURL, token: $0)
            }
            fitted = TwilioText(
                saying: whole, in: call,
                prompt: CallKey.prompt(escalatingTo: rendering.notification.nextReceivers))
        } else {
            // Truncation removes the end, so bare values would displace another alert or a link there.
            let fits = whole.utf16.count <= TwilioText.maxLength.message
            fitted = TwilioText(message: fits ? whole : text(rendering.withoutReports, hasBareValues: false))
        }
        if fitted.isCut {
            rendering.warn("Truncated message", [LogField("group_key", rendering.notification.groupKey)])
        }
        return call == nil
            ? [("Body", fitted.value), ("ValidityPeriod", "\(Self.validity)")] : [("Twiml", fitted.value)]
    }
}

extension Notification {
    /// A copy that has the alerts of all bundled groups.
    fileprivate var asOneGroup: Notification {
        var all = self
        var listed = Set<LabelSet>()
        all.alerts = parts.flatMap(\.alerts).map(\.withoutBorrowedLabels).filter {
            listed.insert($0.labels).inserted
        }
        all.groupLabels = LabelSet(commonTo: parts.map(\.groupLabels.withoutBorrowed))
        // Prefer the reason of a group that needs attention. Otherwise a message that also reports an
        // acknowledgement, a silence or a handover could look as if no action were needed.
        all.reason = parts.first { $0.needsAcknowledgement && !$0.reason.isNotice }?.reason ?? reason
        return all
    }
}
