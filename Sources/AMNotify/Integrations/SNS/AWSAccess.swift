internal import AMMessages
internal import AMModel
internal import AMText

/// Access to AWS for one attempt: the region, the keys that sign, and the retries.
struct AWSAccess: Sendable {
    let region: String
    let signing: SNSSection.Signing
    let client: HTTPClientOptions
    let notification: Notification
    let context: IntegrationContext
    /// The profile that is configured or set in the environment.
    let profile: AWSProfile

    /// The maximum number of requests within one attempt, as in Amazon's SDK.
    private static let tries = 3
    /// The maximum delay between two requests, in milliseconds.
    private static let maxPause = 20_000
    /// The error codes with which AWS asks for a retry.
    private static let busy: Set = [
        "Throttling", "ThrottlingException", "ThrottledException", "RequestThrottledException",
        "TooManyRequestsException", "ProvisionedThroughputExceededException", "RequestLimitExceeded",
        "BandwidthLimitExceeded", "LimitExceededException", "RequestThrottled", "SlowDown",
        "PriorRequestNotComplete", "RequestTimeout", "RequestTimeoutException",
    ]

    /// - Throws: A retryable error if no region is configured, the profile that should sign is missing,
    ///   reading a profile file times out, or CA certificates cannot be read.
    init(
        _ entry: SNS, _ notification: Notification, _ context: IntegrationContext
    ) async throws(DeliveryFailure) {
        let signing: SNSSection.Signing = entry.signing
        let profile: AWSProfile = try await AWSProfile(named: signing.profile, context)
        // Without the profile, the machine's role would sign, which nobody has chosen.
        if let absence = profile.absence,
            case .profile = Self.firstSource(signing, variable: context.machine.variable)
        {
            throw DeliveryFailure(absence, mayRetry: true)
        }
        self.signing = signing
        self.notification = notification
        self.context = context
        self.profile = profile
        client = try await AWSClientOptions.make(
            from: entry.http, usesAWSClient: entry.usesAWSClient, profile, context)
        let regions = [
            signing.region, context.machine.variable("AWS_REGION") ?? "",
            context.machine.variable("AWS_DEFAULT_REGION") ?? "", profile["region"],
        ]
        guard let region = regions.first(where: { !$0.isEmpty }) else {
            throw DeliveryFailure(
                "region not configured in sns.sigv4.region or in default credentials chain", mayRetry: true)
        }
        self.region = region
    }

    /// Whether a setting of the profile is true. Its variable, `AWS_` and the key in upper case, comes first.
    func isEnabled(_ key: String) -> Bool {
        let given: String = variable("AWS_" + key.uppercased())
        return (given.isEmpty ? profile[key] : given).lowercased() == "true"
    }

    /// Sends an action, repeatedly if necessary, and waits for the response.
    /// - Parameter keys: The credentials that sign the request, or nil to send it unsigned.
    /// - Throws: The error of `StatusRule` if there is a response, and otherwise the transport error, which
    ///   may be retried.
    func call(
        _ url: GoURL, service: String, _ form: AWSForm, with keys: AWSKeys?
    ) async throws(DeliveryFailure) -> [UInt8] {
        let invocation = UUIDText.make(
            high: context.machine.randomSource(), low: context.machine.randomSource())
        let body = form.body
        let sender = AttemptHTTPClient(notification, over: context, by: client).withUserAgent(
            "aws-sdk-go-v2/1 \(context.userAgent)")
        let result: Result<IncomingResponse, TransportFailure> = await retrying { number in
            let fields = [
                HTTPFields.Field("Amz-Sdk-Invocation-Id", invocation),
                HTTPFields.Field("Amz-Sdk-Request", "attempt=\(number); max=\(Self.tries)"),
            ]
            let signed = keys.map { sign(url, service, fields, body, $0) } ?? fields
            return await sender.send("POST", url.description, body, signed, as: Self.contentType)
        }
        switch result {
        case .success(let response):
            let message = AWSResponse.text(of: "Message", in: response.body) ?? ""
            try StatusRule.check(response, details: message)
            return response.body
        case .failure(let failure): throw failure.delivery(ownLimit: nil, isURLShown: true)
        }
    }

    /// Sends a request up to `tries` times, and returns the last result.
    /// - Parameters:
    ///   - statuses: The statuses that are retried besides the usual ones.
    ///   - send: Sends the request with this number, counted from 1.
    func retrying(
        alsoAfter statuses: Set<Int> = [], _ send: (Int) async -> Result<IncomingResponse, TransportFailure>
    ) async -> Result<IncomingResponse, TransportFailure> {
        for number in 1..<Self.tries {
            let result: Result<IncomingResponse, TransportFailure> = await send(number)
            guard Self.isWorthAnotherTry(result, statuses), await pause(after: number) else { return result }
        }
        return await send(Self.tries)
    }

    private static let contentType = "application/x-www-form-urlencoded"

    @inline(never)
    private func sign(
        _ url: GoURL, _ service: String, _ fields: [HTTPFields.Field], _ body: [UInt8], _ keys: AWSKeys
    ) -> [HTTPFields.Field] {
        let signature = AWSSignature(
            keys: keys, region: region, service: service, moment: context.machine.now())
        var sent = fields + [HTTPFields.Field("X-Amz-Date", signature.date)]
        if !keys.sessionToken.isEmpty {
            sent.append(HTTPFields.Field("X-Amz-Security-Token", keys.sessionToken))
        }
        let implied = [
            HTTPFields.Field("Host", Self.host(url)), HTTPFields.Field("Content-Type", Self.contentType),
            HTTPFields.Field("Content-Length", String(body.count)),
        ]
        let authorization = signature.authorization("POST", url, sent + implied, body)
        return sent + [HTTPFields.Field("Authorization", authorization)]
    }

    /// The value of the `Host` header, without the default port.
    private static func host(_ url: GoURL) -> String {
        let usual = url.scheme == "https" ? ":443" : ":80"
        return url.host.hasSuffix(usual) ? String(url.host.dropLast(usual.count)) : url.host
    }

    private static func isWorthAnotherTry(
        _ result: Result<IncomingResponse, TransportFailure>, _ statuses: Set<Int>
    ) -> Bool {
        switch result {
        case .failure(let failure): return failure.kind == .connection
        case .success(let response):
            if [500, 502, 503, 504].contains(response.status) || statuses.contains(response.status) {
                return true
            }
            guard response.status >= 400 else { return false }
            return busy.contains(AWSResponse.text(of: "Code", in: response.body) ?? "")
        }
    }

    /// Sleeps with exponential backoff and jitter. Returns false at once if the delay would pass the
    /// deadline.
    @inline(never)
    private func pause(after number: Int) async -> Bool {
        let limit = min(1000 << number, Self.maxPause)
        let milliseconds = Int(context.machine.randomSource() % UInt64(limit))
        guard milliseconds < context.millisecondsLeft(notification) else { return false }
        await context.machine.pause(milliseconds)
        return true
    }
}
