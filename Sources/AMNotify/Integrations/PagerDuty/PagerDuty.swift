internal import AMConfig
internal import AMMessages
internal import AMModel
internal import AMText

/// Each notification triggers or resolves a PagerDuty incident, which the digest of the group's key
/// identifies.
///
/// With a routing key, version 2 of the Events API is used, and with a service key, version 1. Server errors
/// (5xx) and rate limits are retried. A rate limit has status 429 in version 2, and 403 in version 1.
/// Source: notify/pagerduty/pagerduty.go.
final class PagerDuty: SingleRequestIntegration {
    /// The templates of an image.
    struct Image: Sendable {
        let source: MessageTemplate
        let alt: MessageTemplate
        let href: MessageTemplate
    }
    /// The templates of a link.
    struct Link: Sendable {
        let href: MessageTemplate
        let text: MessageTemplate
    }
    /// The version of the Events API.
    enum Version: Sendable { case one, two }

    let version: Version
    /// The service key or the routing key.
    let key: SecretText
    let url: String
    let http: HTTPClientOptions
    let client: MessageTemplate
    let clientURL: MessageTemplate
    let description: MessageTemplate
    /// Sorted by name in byte order.
    let details: [(name: String, value: TemplatedYAML)]
    let images: [Image]
    let links: [Link]
    let source: MessageTemplate
    let severity: MessageTemplate
    let classText: MessageTemplate
    let component: MessageTemplate
    let group: MessageTemplate
    let timeout: GoDuration

    /// The URL of version 1, which cannot be configured.
    private static let version1URL = "https://events.pagerduty.com/generic/2010-04-15/create_event.json"

    init(_ section: PagerDutySection, _ resources: IntegrationResources) throws(ConfigError) {
        let isFirst = !section.serviceKey.isEmpty || !section.serviceKeyFile.isEmpty
        version = isFirst ? .one : .two
        key =
            isFirst
            ? SecretText(section.serviceKey, file: section.serviceKeyFile, resources)
            : SecretText(section.routingKey, file: section.routingKeyFile, resources)
        url = isFirst ? Self.version1URL : section.url?.text ?? ""
        http = try HTTPClientOptions(section.http ?? .standard, resources.files)
        client = resources.text(section.client)
        clientURL = resources.text(section.clientURL)
        description = resources.text(section.description)
        details = section.details.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }
            .map { ($0.key, TemplatedYAML($0.value, resources)) }
        images = section.images.map {
            Image(
                source: resources.text($0.source), alt: resources.text($0.alt), href: resources.text($0.href))
        }
        links = section.links.map { Link(href: resources.text($0.href), text: resources.text($0.text)) }
        source = resources.text(section.source)
        severity = resources.text(section.severity.isEmpty ? "error" : section.severity)
        classText = resources.text(section.classText)
        component = resources.text(section.component)
        group = resources.text(section.group)
        timeout = section.timeout
    }

    var secretFiles: [String?] { [key.path] }

    func request(
        for notification: Notification, _ secrets: SecretValues, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> ServiceRequest {
        let rendering = Rendering(notification, over: context)
        let key = try currentKey(secrets, rendering)
        let details: JSONValue = .object(
            details.compactMap { name, value in
                value.optional(rendering, "details.\(name)").map { (name, $0) }
            })
        let body =
            version == .one ? version1Body(rendering, details, key) : version2Body(rendering, details, key)
        return ServiceRequest(url: url, body: body, client: http, timeout: (timeout, "pagerduty"))
    }

    func receipt(for exchange: ServiceExchange) throws(DeliveryFailure) -> Receipt {
        let response: IncomingResponse = exchange.response
        do throws(DeliveryFailure) {
            try StatusRule.check(
                response, details: Self.details(response), alsoRetried: version == .one ? [403] : [])
        } catch {
            var failure = error
            if version == .one, response.status == 403 { failure.reason = .rateLimited }
            throw failure
        }
        return Receipt()
    }

    func failure(after cause: TransportFailure, timeoutText: String?) -> DeliveryFailure {
        var failure = cause.delivery(ownLimit: timeoutText.map { "\($0): \($0)" }, isURLShown: true)
        if failure.reason == .other {
            failure.reason = cause.kind == .timeout ? .contextDeadlineExceeded : .requestError
        }
        return failure.prefixed("failed to post message to PagerDuty\(version == .one ? " v1" : ""): ")
    }

    /// Why PagerDuty rejects an event. Only responses with status 400 say so.
    private static func details(_ response: IncomingResponse) -> String {
        guard response.status == 400 else { return "" }
        // A body that is not JSON has no details.
        guard let body = try? JSONValue(parsing: response.body), body.object != nil else { return "" }
        let errors = (body["errors"]?.array ?? []).compactMap(\.string)
        return "\(body["message"]?.string ?? ""): \(errors.joined(separator: ","))"
    }
}
