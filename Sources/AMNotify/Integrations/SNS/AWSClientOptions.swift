internal import AMMessages
internal import AMModel
internal import AMText

/// Chooses the client settings of requests to SNS and STS.
/// Source: notify/sns/sns.go; aws-sdk-go-v2 config/resolve.go resolveCustomCABundle.
enum AWSClientOptions {
    /// Returns `http`, unless `use_aws_http_client` or `AWS_CA_BUNDLE` asks for the client of Amazon's SDK.
    /// That client takes only the proxy and the TLS settings from `http`, and trusts AWS's CA bundle.
    /// - Throws: A retryable error if both have CA certificates, and a file with them cannot be read.
    static func make(
        from http: HTTPClientOptions, usesAWSClient: Bool, _ profile: AWSProfile,
        _ context: IntegrationContext
    ) async throws(DeliveryFailure) -> HTTPClientOptions {
        let given: String = context.machine.variable("AWS_CA_BUNDLE") ?? ""
        guard usesAWSClient || !given.isEmpty else { return http }
        var options = HTTPClientOptions()
        options.tls = http.tls
        options.proxy = http.proxy == .none ? .environment : http.proxy
        options.proxyConnectHeaders = http.proxyConnectHeaders
        let bundle: String = given.isEmpty ? profile["ca_bundle"] : given
        guard !bundle.isEmpty else { return options }
        guard let own = http.tls.ca else {
            options.tls.ca = .file(bundle)
            return options
        }
        // The SDK adds the bundle to the CAs of `tls_config`, so either may have issued the certificate.
        let first: String = try await text(of: own, context)
        let second: String = try await text(of: .file(bundle), context)
        options.tls.ca = .inline(first + "\n" + second)
        return options
    }

    private static func text(
        of certificates: HTTPClientOptions.PEM, _ context: IntegrationContext
    ) async throws(DeliveryFailure) -> String {
        switch certificates {
        case .inline(let text): return text
        case .file(let path):
            switch await context.readFile(path) {
            case .success(let bytes): return String(decoding: bytes, as: UTF8.self)
            case .failure(let failure):
                throw DeliveryFailure("unable to read CA cert: \(failure.text)", mayRetry: true)
            }
        }
    }
}
