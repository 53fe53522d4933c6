import AMConfig
import AMMessages
import AMNotify
import AMText
import Glibc

/// Integrations with any response of their services.
enum Services {
    /// Settings that make an integration read responses in another way than its example does.
    private static let variants: [(kind: String, settings: String)] = [
        ("jira", "api_url: 'http://far/', project: P, issue_type: T"),
        (
            "slack",
            "api_url: 'https://slack.com/api/chat.postMessage', channel: c, update_message: true, "
                + "http_config: {authorization: {credentials: t}}"
        ),
        (
            "sns",
            "api_url: 'http://far/', topic_arn: 'arn:aws:sns:us-east-1:1:t', "
                + "sigv4: {region: us-east-1, access_key: AK, secret_key: SK}"
        ),
        ("feishu", "webhook_url: 'http://far/x', secret: s, mentions: ou_1"),
        ("webhook", "url: 'http://far/x', success_pattern: 'code.:0'"),
    ]

    /// The variants, and the example of each kind that uses HTTP. A seed names one by its index, which a new
    /// kind at the end of the catalogue does not change.
    private static let configurations: [String] =
        variants.map { "route: {receiver: r}\nreceivers: [{name: r, \($0)_configs: [{\($1)}]}]\n" }
        + IntegrationCatalogue.known.names.filter { $0 != "email" }.map(example)

    private static func example(of kind: String) -> String {
        let path = "examples/integrations/\(kind).yml"
        guard let file = fopen(path, "r") else { preconditionFailure("\(path) cannot be opened") }
        defer { fclose(file) }
        let bytes = AnyIterator { UInt8(exactly: fgetc(file)) }
        return String(decoding: Array(bytes), as: UTF8.self)
    }

    /// The content of a secret file that a configuration names.
    private static func content(of path: String, in configuration: String) -> [UInt8] {
        let isURL = configuration.split(separator: "\n").contains { $0.hasSuffix("url_file: " + path) }
        return Array((isURL ? "http://far/x" : "token").utf8)
    }

    private static let integrations: [FuzzedIntegration] = configurations.map { text in
        FuzzedIntegration(configuration: text) { content(of: $0, in: text) }
    }

    private static let statuses = [200, 201, 202, 204, 400, 401, 403, 404, 409, 413, 422, 429, 500, 503]

    /// - Parameter input: A byte for the integration, a byte for the status, a line for the value of some
    ///   headers, and the body of all responses.
    static func feed(_ input: [UInt8]) {
        guard input.count > 2 else { return }
        let index = Int(input[0]) % integrations.count
        let lines = input[2...].split(separator: 0x0A, maxSplits: 1, omittingEmptySubsequences: false)
        var headers = HTTPFields([.init("Content-Type", "application/json")])
        for name in ["Retry-After", "X-RateLimit-Reset-After"] {
            headers.add(name, String(decoding: lines[0], as: UTF8.self))
        }
        let response = IncomingResponse(
            status: statuses[Int(input[1]) % statuses.count], headers: headers,
            body: lines.count > 1 ? Array(lines[1]) : [])
        let ending: DeliveryAttempt.Ending = integrations[index].attempt(
            isResolved: input[0] >= 0x80, respond: { _ in response },
            read: { content(of: $0, in: configurations[index]) })
        must(
            ending.retryAfter <= DeliveryAttempt.maxPause && ending.retryAfter >= .zero,
            "the pause before a retry is limited")
    }
}
