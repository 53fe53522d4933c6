import AMMessages
import AMNotify
import Testing

/// The URLs of STS and SNS. The requests go to a closure.
@Suite struct AWSEndpointTests {
    /// Assumes a role and publishes a message, and returns both URLs.
    private static func urls(
        _ variables: [String: String], signing: String = "region: r", entry: String = "", profile: String = ""
    ) async throws -> [String] {
        let attempts = try Attempts(
            "sns", "{topic_arn: a, sigv4: {access_key: a, secret_key: s, role_arn: b, \(signing)}, \(entry)}",
            files: ["/config": "[default]\n\(profile)"],
            variables: variables.merging(["AWS_CONFIG_FILE": "/config"]) { $1 },
            service: { _ in
                Attempts.response(200, "<AccessKeyId>A</AccessKeyId><SecretAccessKey>s</SecretAccessKey>")
            })
        #expect(await attempts.attempt() == "delivered")
        return attempts.sent.map(\.url)
    }

    /// Each row has the region, FIPS, dual-stack, and what follows the service's name in its host, as resolved
    /// by botocore 1.43.
    private static let hosts: [(String, Bool, Bool, String)] = [
        ("us-east-1", false, false, ".us-east-1.amazonaws.com"),
        ("us-east-1", true, false, "-fips.us-east-1.amazonaws.com"),
        ("us-east-1", false, true, ".us-east-1.api.aws"),
        ("us-east-1", true, true, "-fips.us-east-1.api.aws"),
        ("us-gov-west-1", false, false, ".us-gov-west-1.amazonaws.com"),
        ("us-gov-west-1", true, false, ".us-gov-west-1.amazonaws.com"),
        ("us-gov-west-1", false, true, ".us-gov-west-1.api.aws"),
        ("us-gov-west-1", true, true, "-fips.us-gov-west-1.api.aws"),
        ("us-gov-east-1", true, false, ".us-gov-east-1.amazonaws.com"),
        ("cn-north-1", false, false, ".cn-north-1.amazonaws.com.cn"),
        ("cn-north-1", true, false, "-fips.cn-north-1.amazonaws.com.cn"),
        ("cn-north-1", false, true, ".cn-north-1.api.amazonwebservices.com.cn"),
        ("cn-north-1", true, true, "-fips.cn-north-1.api.amazonwebservices.com.cn"),
        ("eusc-de-east-1", true, false, "-fips.eusc-de-east-1.amazonaws.eu"),
        ("eusc-de-east-1", false, true, ".eusc-de-east-1.api.amazonwebservices.eu"),
        ("us-iso-east-1", true, false, "-fips.us-iso-east-1.c2s.ic.gov"),
        ("us-iso-east-1", false, true, ".us-iso-east-1.api.aws.ic.gov"),
        ("us-isob-east-1", true, false, "-fips.us-isob-east-1.sc2s.sgov.gov"),
        ("us-isob-east-1", false, true, ".us-isob-east-1.api.aws.scloud"),
        ("eu-isoe-west-1", true, false, "-fips.eu-isoe-west-1.cloud.adc-e.uk"),
        ("eu-isoe-west-1", false, true, ".eu-isoe-west-1.api.cloud-aws.adc-e.uk"),
        ("us-isof-south-1", true, false, "-fips.us-isof-south-1.csp.hci.ic.gov"),
        ("us-isof-south-1", false, true, ".us-isof-south-1.api.aws.hci.ic.gov"),
    ]

    @Test(arguments: hosts)
    func `the variables choose the SDK's hosts`(region: String, fips: Bool, dualStack: Bool, rest: String)
        async throws
    {
        let variables = [
            "AWS_USE_FIPS_ENDPOINT": String(fips), "AWS_USE_DUALSTACK_ENDPOINT": String(dualStack),
        ]
        #expect(
            try await Self.urls(variables, signing: "region: \(region)") == [
                "https://sts\(rest)/", "https://sns\(rest)/",
            ])
    }

    @Test func `the profile's settings apply unless a variable overrides them`() async throws {
        let profile = "use_fips_endpoint = true\nuse_dualstack_endpoint = TRUE"
        #expect(try await Self.urls([:], profile: profile).last == "https://sns-fips.r.api.aws/")
        #expect(
            try await Self.urls(["AWS_USE_FIPS_ENDPOINT": "false"], profile: profile).last
                == "https://sns.r.api.aws/")
    }

    @Test(arguments: [("us-east-1", "sts-fips"), ("us-gov-west-1", "sts")])
    func `use_fips_sts_endpoint changes only STS, and nothing in GovCloud`(region: String, host: String)
        async throws
    {
        let urls = try await Self.urls([:], signing: "region: \(region), use_fips_sts_endpoint: true")
        #expect(urls == [host, "sns"].map { "https://\($0).\(region).amazonaws.com/" })
    }

    @Test func `a given URL wins`() async throws {
        var variables = [
            "AWS_USE_FIPS_ENDPOINT": "true", "AWS_USE_DUALSTACK_ENDPOINT": "true",
            "AWS_ENDPOINT_URL": "http://all/",
        ]
        #expect(try await Self.urls(variables) == ["http://all/", "http://all/"])
        variables["AWS_ENDPOINT_URL_STS"] = "http://sts/"
        #expect(
            try await Self.urls(variables, entry: "api_url: 'http://own/'") == ["http://sts/", "http://own/"])
    }
}
