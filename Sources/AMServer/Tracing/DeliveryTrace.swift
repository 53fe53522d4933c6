import AMCore
import AMMessages
import AMNotify
import AMSystem
import AMText

/// The spans of one attempt to send a notification, with Alertmanager's names.
struct DeliveryTrace: Sendable {
    private let exporter: SpanExporter
    private var attempt: TraceSpan
    /// What the spans say in place of the error, if a token could not be fetched.
    private let tokenFailure = ConditionLock<String?>(nil)

    /// Returns nil if tracing is off.
    init?(_ notification: Notification, _ exporter: SpanExporter) {
        guard let parent = notification.trace else { return nil }
        self.exporter = exporter
        attempt = parent.begin("notify.Integration.Notify", .client)
        attempt.attributes = [
            "alerting.notify.integration.name": .text(notification.integration.kind),
            "alerting.alerts.count": .int(notification.alerts.count),
        ]
    }

    /// Returns a context in which each HTTP request gets a span and the header `traceparent`. The span names
    /// the server and not the URL, because the path of a webhook is often its secret.
    func traced(_ context: IntegrationContext) -> IntegrationContext {
        var traced = context
        traced.http = { request in
            var span = attempt.context.begin("HTTP \(request.method)", .client)
            span.attributes["http.request.method"] = .text(request.method)
            if let url = try? GoURL(parsing: request.url) { span.setAddress("server", url.host) }
            var request = request
            request.headers.add("Traceparent", span.context.traceparent)
            let outcome = await context.http(request)
            switch outcome {
            case .success(let response):
                span.attributes["http.response.status_code"] = .int(response.status)
                if response.status >= 400 { span.failure = "status code \(response.status)" }
            case .failure(let failure) where failure.lacksToken: span.failure = recordTokenFailure(failure)
            case .failure(let failure): span.failure = failure.redactedText
            }
            exporter.finish(span)
            return outcome
        }
        traced.mail.token = { options, userAgent, milliseconds in
            let outcome = await context.mail.token(options, userAgent, milliseconds)
            if case .failure(let failure) = outcome { recordTokenFailure(failure) }
            return outcome
        }
        return traced
    }

    /// Returns only the kind of the failure, because a token endpoint's error may echo anything that it was sent.
    @discardableResult
    private func recordTokenFailure(_ failure: TransportFailure) -> String {
        let kind: String =
            switch failure.kind {
            case .timeout: "timeout"
            case .cancelled: "canceled"
            case .setup: "invalid settings"
            case .connection, .forgotten: "unreachable or rejected"
            }
        let text: String = "oauth2: cannot fetch token: \(kind)"
        tokenFailure.withLock { $0 = text }
        return text
    }

    func finish(_ result: DeliveryOutcome.Result) {
        var attempt = attempt
        var isRecoverable = false
        if case .failed(let text, let mayRetry, _) = result {
            (attempt.failure, isRecoverable) = (tokenFailure.withLock { $0 } ?? text, mayRetry)
        }
        attempt.attributes["alerting.notify.error.recoverable"] = .bool(isRecoverable)
        exporter.finish(attempt)
    }
}
