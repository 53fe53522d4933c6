package import AMConfig
package import AMText

/// An entry of `sns_configs`: alerts are published to Amazon's Simple Notification Service.
package struct SNSSection: Sendable {
    /// Whether to send a notification when alerts are resolved.
    package var sendResolved = false
    /// How the HTTP client connects and authenticates. Default: `http_config` of `global`.
    package var http: HTTPClientSettings?
    /// The URL of the SNS API. Default: the endpoint of the region.
    package var apiURL = ""
    /// How requests are signed.
    package var signing = Signing()
    /// The ARN of a topic. This, `phone_number` or `target_arn` is required.
    package var topicARN = ""
    /// A phone number in E.164 format.
    package var phoneNumber = ""
    /// The ARN of a mobile platform endpoint.
    package var targetARN = ""
    /// The subject. At most 99 characters are sent.
    package var subject = ""
    /// The message. At most 256 KiB are sent, including attributes, or 1,600 bytes as an SMS.
    package var message = ""
    /// Message attributes. Empty ones are not sent.
    package var attributes: [String: String] = [:]
    /// Whether to [connect as the AWS SDK does](delivery.md#amazon-sns), which also trusts the profile's
    /// `ca_bundle`.
    package var usesAWSClient = false

    /// The `sigv4` settings: the region and the credentials with which requests are signed.
    package struct Signing: Sendable, Hashable {
        /// The AWS region. Default: the region of the environment or the profile.
        package var region = ""
        /// The access key. Default: [the credentials of the machine](delivery.md#amazon-sns).
        package var accessKey = ""
        /// The secret key. Required with `access_key`.
        package var secretKey = Secret()
        /// The profile of the AWS configuration files.
        package var profile = ""
        /// A role to assume for each attempt.
        package var roleARN = ""
        /// The external ID that the role requires.
        package var externalID = ""
        /// Whether roles are assumed at the FIPS endpoint of STS.
        package var usesFIPSEndpoint = false
        /// Has no effect: the service is always SNS.
        package var serviceName = ""
    }

    private init() {}
}

extension SNSSection.Signing {
    /// Source: prometheus/sigv4 sigv4_config.go.
    fileprivate static let section = Section(
        "sigv4.plain", zero: SNSSection.Signing(), defaults: SNSSection.Signing(),
        fields: [
            Field("region", \.region, .string),
            Field("access_key", \.accessKey, .string),
            Field("secret_key", \.secretKey, .secret),
            Field("profile", \.profile, .string),
            Field("role_arn", \.roleARN, .string),
            Field("external_id", \.externalID, .string),
            Field("use_fips_sts_endpoint", \.usesFIPSEndpoint, .bool),
            Field("service_name", \.serviceName, .string),
        ]
    ) { (signing, _) throws(ConfigError) in
        if signing.accessKey.isEmpty != signing.secretKey.isEmpty {
            throw ConfigError(
                """
                must provide a AWS SigV4 Access key and Secret Key if credentials are specified in the \
                SigV4 config
                """)
        }
        if !signing.externalID.isEmpty && signing.roleARN.isEmpty {
            throw ConfigError("external_id can only be used with role_arn")
        }
    }
}

extension SNSSection: IntegrationSection {
    package static let kind = "sns"
    package static let typeName = "config.SNSConfig"

    private static var standard: SNSSection {
        var section = SNSSection()
        section.sendResolved = true
        section.subject = BuiltIn.call("sns.default.subject")
        section.message = BuiltIn.call("sns.default.message")
        return section
    }

    /// Source: config/notifiers.go SNSConfig.
    package static let section = Section(
        "config.plain", zero: SNSSection(), defaults: .standard,
        fields: [
            Field("send_resolved", \.sendResolved, .bool, print: .always),
            Field("http_config", \.http, .optional(HTTPClientSettings.section.type)),
            Field("api_url", \.apiURL, .template),
            Field("sigv4", \.signing, Signing.section.type, print: .always),
            Field("topic_arn", \.topicARN, .template),
            Field("phone_number", \.phoneNumber, .template.hidingNumbers),
            Field("target_arn", \.targetARN, .template),
            Field("subject", \.subject, .template),
            Field("message", \.message, .template),
            Field("attributes", \.attributes, .map(.template)),
            Field("use_aws_http_client", \.usesAWSClient, .bool),
        ]
    ) { (sns, _) throws(ConfigError) in
        // As in Alertmanager, the number of empty targets must be even. So one target is accepted, and so are
        // all three, but not two.
        let empty = [sns.targetARN, sns.topicARN, sns.phoneNumber].filter(\.isEmpty).count
        if !empty.isMultiple(of: 2) {
            throw ConfigError("must provide either a Target ARN, Topic ARN, or Phone Number for SNS config")
        }
    }

    package mutating func inherit(from global: inout GlobalSettings) throws(ConfigError) {
        http = HTTPClientSettings.inherited(http, from: global.http)
    }

    package mutating func resolvePaths(in directory: String) { http?.resolvePaths(in: directory) }

    package static let rings = true
    package static let defaultPause = GoDuration.zero
    package var destination: String? { nil }
    package var server: String { apiURL.isEmpty ? signing.region : apiURL }

    package static let defaultTemplates = """
        {{ define "sns.default.subject" }}{{ template "__subject" . }}{{ end }}
        {{ define "sns.default.message" -}}
        {{ template "__annotation_values" . }}{{ template "__alerts_airy" . }}
        {{- end }}
        """
}
