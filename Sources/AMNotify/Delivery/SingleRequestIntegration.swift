import AMMessages
import AMModel
import AMText

/// An integration whose attempt is one HTTP request. It builds the request and judges the response, and
/// `deliver` does all that waits.
protocol SingleRequestIntegration: Integration, AnyObject {
    /// The `path` of each secret, in the order in which `request` uses them.
    var secretFiles: [String?] { get }

    func request(
        for notification: Notification, _ secrets: SecretValues, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> ServiceRequest

    /// - Throws: An error unless the service has accepted the message.
    func receipt(for exchange: ServiceExchange) throws(DeliveryFailure) -> Receipt

    /// The error of a request without a response. By default it omits the URL, which may be a secret.
    /// - Parameter timeoutText: The message for `ServiceRequest.timeout`, unless the attempt ends first.
    func failure(after cause: TransportFailure, timeoutText: String?) -> DeliveryFailure
}

struct ServiceRequest {
    var method: String = "POST"
    var url: String
    var body: [UInt8] = []
    /// Nil omits the header.
    var contentType: String? = "application/json"
    var headers: [HTTPFields.Field] = []
    var client: HTTPClientOptions
    /// The integration's own `timeout` setting, or zero, and its name in the error message.
    var timeout: (limit: GoDuration, service: String) = (.zero, "")
    /// A rendered value that `receipt` needs, such as the channel for an error message. It is not sent.
    var memo: String = ""
}

/// A request with its response.
struct ServiceExchange {
    let request: ServiceRequest
    let response: IncomingResponse
    let notification: Notification
    let context: IntegrationContext
}

extension SingleRequestIntegration {
    func deliver(
        _ notification: Notification, over context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
        let secrets: SecretValues = await SecretValues(reading: secretFiles, over: context)
        let pending: PendingRequest = try PendingRequest(of: self, notification, secrets, context)
        return try pending.receipt(for: await context.http(pending.outgoing), notification, context)
    }

    func failure(after cause: TransportFailure, timeoutText: String?) -> DeliveryFailure {
        cause.delivery(ownLimit: timeoutText)
    }
}

/// What an attempt keeps while it waits for the response. If its functions were inlined, the integration's
/// local values would be part of the frame of `deliver`, which thousands of attempts hold in a storm.
private final class PendingRequest {
    let outgoing: OutgoingRequest
    private let integration: any SingleRequestIntegration
    private let request: ServiceRequest
    private let timeoutText: String?

    @inline(never)
    init(
        of integration: any SingleRequestIntegration, _ notification: Notification, _ secrets: SecretValues,
        _ context: IntegrationContext
    ) throws(DeliveryFailure) {
        self.integration = integration
        request = try integration.request(for: notification, secrets, context)
        let client = AttemptHTTPClient(
            notification, over: context, by: request.client, limit: request.timeout.limit,
            of: request.timeout.service)
        timeoutText = client.timeoutText
        outgoing = client.request(
            request.method, request.url, request.body, request.headers, as: request.contentType)
    }

    @inline(never)
    func receipt(
        for outcome: Result<IncomingResponse, TransportFailure>, _ notification: Notification,
        _ context: IntegrationContext
    ) throws(DeliveryFailure) -> Receipt {
        let response = try outcome.mapError { integration.failure(after: $0, timeoutText: timeoutText) }.get()
        return try integration.receipt(
            for: ServiceExchange(
                request: request, response: response, notification: notification, context: context))
    }
}
