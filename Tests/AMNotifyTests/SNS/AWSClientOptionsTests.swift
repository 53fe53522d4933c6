import AMMessages
import AMNotify
import AMText
import Testing

/// What `use_aws_http_client` and `AWS_CA_BUNDLE` keep of `http_config`.
@Suite struct AWSClientOptionsTests {
    private static let ownCA: String = "-----BEGIN CERTIFICATE-----"

    private static func attempts(
        usesAWSClient: Bool, bundle: String = "", profile: String = "", http: String = ""
    ) throws -> Attempts {
        try Attempts(
            "sns",
            """
            {topic_arn: a, api_url: 'https://127.0.0.1:1/', sigv4: {region: r, access_key: a, secret_key: s}, \
            use_aws_http_client: \(usesAWSClient), http_config: {\(http)}}
            """, files: ["/config": "[default]\n\(profile)", "/variable.pem": "V", "/profile.pem": "P"],
            variables: [
                "AWS_CA_BUNDLE": bundle, "AWS_CONFIG_FILE": "/config", "AWS_EC2_METADATA_DISABLED": "true",
            ])
    }

    private static func options(of attempts: Attempts) async throws -> HTTPClientOptions {
        #expect(await attempts.attempt() == "delivered")
        return try #require(attempts.sent.last).options
    }

    @Test(arguments: [(true, ""), (false, "/variable.pem")])
    func `the proxy and the TLS settings are kept, but no authorization or header`(
        usesAWSClient: Bool, bundle: String
    ) async throws {
        let http: String = """
            proxy_url: 'http://127.0.0.1:2', no_proxy: near, proxy_connect_header: {X-Team: [db]}, \
            tls_config: {server_name: sns, min_version: TLS13}, authorization: {credentials: c}, \
            http_headers: {X-Key: {values: [k]}}
            """
        var expected = try await Self.options(of: Self.attempts(usesAWSClient: false, http: http))
        #expect(expected.headers.count == 1)
        #expect(expected.authorization != HTTPClientOptions.Authorization.none)
        expected.headers = []
        expected.authorization = .none
        if !bundle.isEmpty { expected.tls.ca = .file(bundle) }
        let attempts = try Self.attempts(usesAWSClient: usesAWSClient, bundle: bundle, http: http)
        #expect(try await Self.options(of: attempts) == expected)
    }

    @Test(arguments: [true, false])
    func `only the SDK's client uses the environment's proxy by default`(usesAWSClient: Bool) async throws {
        let expected: HTTPClientOptions.Proxy = usesAWSClient ? .environment : .none
        #expect(try await Self.options(of: Self.attempts(usesAWSClient: usesAWSClient)).proxy == expected)
    }

    /// Each row has `use_aws_http_client`, `AWS_CA_BUNDLE`, whether `tls_config` has a CA, and the trusted CAs.
    private static let bundles: [(Bool, String, Bool, HTTPClientOptions.PEM?)] = [
        (false, "", false, nil), (false, "", true, .inline(ownCA)), (true, "", false, .file("/profile.pem")),
        (true, "/variable.pem", false, .file("/variable.pem")), (true, "", true, .inline(ownCA + "\nP")),
        (false, "/variable.pem", true, .inline(ownCA + "\nV")),
    ]

    @Test(arguments: bundles)
    func `the bundle of the environment, or else of the profile, is added to the entry's CAs`(
        usesAWSClient: Bool, bundle: String, hasOwnCA: Bool, trusted: HTTPClientOptions.PEM?
    ) async throws {
        let attempts = try Self.attempts(
            usesAWSClient: usesAWSClient, bundle: bundle, profile: "ca_bundle = /profile.pem",
            http: hasOwnCA ? "tls_config: {ca: '\(Self.ownCA)'}" : "")
        #expect(try await Self.options(of: attempts).tls.ca == trusted)
    }

    @Test func `a bundle that cannot be read is named`() async throws {
        let attempts = try Self.attempts(
            usesAWSClient: false, bundle: "/missing.pem", http: "tls_config: {ca: '\(Self.ownCA)'}")
        #expect(
            await attempts.attempt()
                == "retry, other: unable to read CA cert: open /missing.pem: no such file or directory")
    }
}
