package import AMBytes
package import AMConfig
internal import AMMessages
package import AMModel
package import AMText
internal import Synchronization

/// One attempt of an integration to deliver a notification. A `Retry-After` from the service is honoured
/// regardless of how the integration interprets the response.
///
/// Alertmanager drops a notification on `429 Too Many Requests`. AMServer retries until the flush's deadline,
/// but not before the service allows it. Source: RFC 9110 §10.2.3, §15.5.
package enum DeliveryAttempt {
    /// The result of an attempt.
    package struct Ending: Sendable {
        package var result: DeliveryOutcome.Result
        /// How long the service asked to wait, or zero if it did not ask.
        package var retryAfter: GoDuration
        /// The recipients that a delivered notification did not reach, and why. Nil if it reached all of
        /// them.
        package var unreached: String?
        /// Whether some recipients have the notification although the attempt failed.
        package var hasReachedSome = false
        /// Whether the attempt failed because a template did.
        var isTemplateFailure: Bool = false
        /// How to query the notification's delivery status, or nil if the service does not report one.
        @Indirect package var statusRequest: StatusRequest? = nil

        package init(result: DeliveryOutcome.Result, retryAfter: GoDuration) {
            self.result = result
            self.retryAfter = retryAfter
        }
    }

    /// The maximum `Retry-After` delay. Longer delays are clamped.
    package static let maxPause = GoDuration.seconds(3_600)

    /// The maximum size of `unreached`, in bytes.
    package static let maxUnreachedBytes = 500

    /// Delivers a notification once.
    /// - Parameter secrets: The configuration's secrets. They are redacted in the result and in the log, as
    ///   are secrets that the attempt reads elsewhere.
    package static func make(
        _ notification: Notification, by integration: any Integration, over context: IntegrationContext,
        hiding secrets: LazyValue<SecretRedactor> = LazyValue { SecretRedactor(hiding: []) }
    ) async -> Ending {
        await ObservedAttempt(notification, by: integration, over: context, hiding: secrets).run()
    }

    /// Returns the retry delay that a response asks for, or zero if there is none.
    /// - Parameter now: When the response arrived. Needed if `Retry-After` is a date.
    static func pause(_ response: IncomingResponse, at now: Timestamp) -> GoDuration {
        guard response.status == 429 || response.status == 503 else { return .zero }
        // Prefer Discord's own header, which is always in seconds, with a fraction. Discord's `Retry-After`
        // may be in milliseconds.
        if let text = response.headers["X-RateLimit-Reset-After"], let seconds = Double(text), seconds >= 0 {
            return min(GoDuration(nanoseconds: Int64(min(seconds, 3_600) * 1e9)), maxPause)
        }
        guard let text = response.headers["Retry-After"]?.trimmingWhiteSpace(), !text.isEmpty
        else { return .zero }
        if text.utf8.allSatisfy({ $0 >= 0x30 && $0 <= 0x39 }) {
            // A number with more than nine digits could overflow, and exceeds `maxPause` anyway.
            let seconds = text.utf8.count > 9 ? Int64.max : Int64(text) ?? 0
            return seconds > 3_600 ? maxPause : .seconds(seconds)
        }
        do throws(TimeError) {
            let end = try GoTimeLayout("Mon, 02 Jan 2006 15:04:05 GMT").parse(text)
            return min(max(.zero, end.moment - now), maxPause)
        } catch {
            // A header that cannot be read is ignored.
            return .zero
        }
    }
}

/// Watches the requests of an attempt, and turns its result into an `Ending`.
///
/// All functions but `run` are synchronous and not inlined. In `run`, their local values would be part of an async
/// frame, which stays allocated while the attempt waits for its response.
final class ObservedAttempt: Sendable {
    /// The context for the integration.
    private let context: IntegrationContext
    private let notification: Notification
    private let integration: any Integration
    private let timeout: AttemptTimeout?
    private let collector: SecretCollector
    private let last: LastResponse

    @inline(never)
    init(
        _ notification: Notification, by integration: any Integration, over context: IntegrationContext,
        hiding secrets: LazyValue<SecretRedactor>
    ) {
        let timeout = AttemptTimeout(of: notification, over: context)
        var observed = context
        timeout?.limit(&observed)
        let last = LastResponse()
        let collector = SecretCollector(secrets, over: observed)
        collector.observe(&observed)
        if !notification.ackURL.isEmpty { observed.recordSecret(notification.ackURL) }
        if let token = notification.buttonToken, token != ButtonPress.testToken {
            observed.recordSecret(token)
        }
        let (http, now, kind) = (context.http, context.machine.now, notification.integration.kind)
        let owner = notification.connectionOwner
        observed.http = { request in
            if let late = await collector.note(request) {
                return .failure(TransportFailure(.setup, late.text))
            }
            let outcome = await http(Self.labelled(request, dialer: kind, owner: owner))
            last.note(outcome, at: now())
            return outcome
        }
        (self.context, self.notification, self.integration) = (observed, notification, integration)
        (self.timeout, self.collector, self.last) = (timeout, collector, last)
    }

    @inline(always)
    func run() async -> DeliveryAttempt.Ending {
        do throws(DeliveryFailure) {
            return ending(with: try await integration.deliver(notification, over: context))
        } catch {
            return ending(after: error)
        }
    }

    @inline(never)
    private static func labelled(_ request: OutgoingRequest, dialer: String, owner: String) -> OutgoingRequest
    {
        var request = request
        (request.dialer, request.owner) = (dialer, owner)
        return request
    }

    @inline(never)
    private func ending(with receipt: Receipt) -> DeliveryAttempt.Ending {
        if let lost = last.droppedBodyFailure(of: integration) { return ending(after: lost) }
        var ending = DeliveryAttempt.Ending(result: .delivered(keep: receipt.keep), retryAfter: .zero)
        ending.unreached = receipt.unreached.map {
            Truncate.bytes(collector.hide($0), DeliveryAttempt.maxUnreachedBytes).text
        }
        guard var status = receipt.statusRequest else { return ending }
        status.hide = { [collector] in collector.hide($0) }
        status.request.dialer = notification.integration.kind
        // The HTTP client divides its connections among owners. Give status requests their own owner, so
        // that they do not delay this integration's notifications if they hang.
        status.request.owner = "status of " + IntegrationID(notification).name
        ending.statusRequest = status
        return ending
    }

    @inline(never)
    private func ending(after error: DeliveryFailure) -> DeliveryAttempt.Ending {
        let (failure, response) = (
            last.droppedBodyFailure(of: integration) ?? timeout?.explaining(error) ?? error, last.response
        )
        let text = collector.hide(failure.text)
        let result = DeliveryOutcome.Result.failed(
            text: failure.maxTextLength.map { Truncate.runes(text, $0).text } ?? text,
            retry: failure.mayRetry || response.status == 429, reason: failure.reason)
        let wait = response.retryAfter > .zero ? response.retryAfter : failure.retryAfter
        var ending = DeliveryAttempt.Ending(result: result, retryAfter: wait)
        ending.hasReachedSome = failure.hasReachedSome
        ending.isTemplateFailure = failure.isFromTemplate
        return ending
    }
}

/// Records the status and retry delay of an attempt's last HTTP response, and whether a redirect lost the
/// message.
private final class LastResponse: Sendable {
    private let kept = Mutex((status: 0, retryAfter: GoDuration.zero))
    private let hasLostBody = Atomic(false)

    /// Returns an error if a redirect dropped the request body and its target, such as a sign-in page,
    /// responded with 2xx. Webhooks are exempt, because some endpoints report success in this way.
    func droppedBodyFailure(of integration: any Integration) -> DeliveryFailure? {
        guard hasLostBody.load(ordering: .relaxed), !(integration is Webhook) else { return nil }
        return DeliveryFailure(
            "a redirect turned the request into a GET without the message, as a sign-in page does",
            mayRetry: false)
    }

    var response: (status: Int, retryAfter: GoDuration) { kept.withLock { $0 } }

    @inline(never)
    func note(_ outcome: Result<IncomingResponse, TransportFailure>, at now: Timestamp) {
        let latest =
            switch outcome {
            case .success(let response): (response.status, DeliveryAttempt.pause(response, at: now))
            case .failure: (0, GoDuration.zero)
            }
        kept.withLock { $0 = latest }
        if case .success(let response) = outcome, response.followsDroppedBody, response.status / 100 == 2 {
            hasLostBody.store(true, ordering: .relaxed)
        }
    }
}
