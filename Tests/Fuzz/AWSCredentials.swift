import AMCore
import AMMessages
import AMNotify
import Synchronization

/// SNS without keys in its configuration, with any profile and any response of an issuer of credentials: STS,
/// a container's agent or the instance metadata service.
enum AWSCredentials {
    private static let sns: FuzzedIntegration = FuzzedIntegration(
        configuration: """
            route: {receiver: r}
            receivers:
            - name: r
              sns_configs: [{api_url: 'http://sns/', topic_arn: 'arn:aws:sns:us-east-1:1:t'}]
            """)

    private static let commonVariables: [String: String] = [
        "AWS_CONFIG_FILE": "/config", "AWS_SHARED_CREDENTIALS_FILE": "/credentials",
        "AWS_ENDPOINT_URL_STS": "http://sts/", "AWS_EC2_METADATA_SERVICE_ENDPOINT": "http://instance/",
    ]

    /// A seed names one of these by its index. The first two leave the region to the profile.
    private static let environments: [[String: String]] = [
        [:],
        ["AWS_PROFILE": "pager"],
        ["AWS_REGION": "us-east-1"],
        ["AWS_REGION": "us-east-1", "AWS_CONTAINER_CREDENTIALS_FULL_URI": "http://agent/"],
        ["AWS_REGION": "us-east-1", "AWS_WEB_IDENTITY_TOKEN_FILE": "/token", "AWS_ROLE_ARN": "role"],
    ]

    private static let statuses: [Int] = [200, 400, 403, 404, 429, 500]

    /// - Parameter input: A byte for the environment, a byte for the issuers' status, and three parts that
    ///   are separated by a zero byte: the configuration file, the credentials file and the issuers' body.
    static func find(_ input: [UInt8]) {
        guard input.count > 2 else { return }
        let environment = environments[Int(input[0]) % environments.count].merging(commonVariables) { $1 }
        let parts = input[2...].split(separator: 0, maxSplits: 2, omittingEmptySubsequences: false)
        guard parts.count == 3 else { return }
        let files = ["/config": Array(parts[0]), "/credentials": Array(parts[1])]
        let issued = IncomingResponse(
            status: statuses[Int(input[1]) % statuses.count], headers: HTTPFields(), body: Array(parts[2]))
        let accepted = IncomingResponse(status: 200, headers: HTTPFields(), body: [])
        let requests = Mutex<[OutgoingRequest]>([])
        let ending: DeliveryAttempt.Ending = sns.attempt(
            environment: environment,
            respond: { request in
                requests.withLock { $0.append(request) }
                return request.url == "http://sns/" ? accepted : issued
            },
            read: { files[$0] ?? Array("token".utf8) })

        let sent: [OutgoingRequest] = requests.withLock { $0 }
        let published: [OutgoingRequest] = sent.filter { $0.url == "http://sns/" }
        switch ending.result {
        case .delivered: must(published.count == 1, "a delivered message was published once")
        case .failed: must(published.isEmpty, "nothing is published without credentials")
        }
        must(
            published.allSatisfy { $0.headers["Authorization"] != nil }, "a message is never sent unsigned")
        let issuers = ["http://sts/", "http://agent/", "http://instance/"].filter { issuer in
            sent.contains { $0.url.utf8.starts(with: issuer.utf8) }
        }
        // For a profile's role, the credentials of the agent or the instance sign a request to STS.
        let assumesRole: Bool = issued.status == 200 && issuers.first == "http://sts/"
        must(issuers.count <= (assumesRole ? 2 : 1), "an issuer's failure does not lead to another issuer")
    }
}
