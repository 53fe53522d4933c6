internal import AMMessages
internal import AMModel
internal import AMText

// Gets credentials from the machine's own services: a container's agent, and an instance's metadata service.
extension AWSAccess {
    /// The timeout of a request to a container's agent, in milliseconds. The agent of EKS may first have to
    /// ask AWS itself.
    private static let containerTimeout: Int = 10_000
    /// The timeout of a request to the instance metadata service, in milliseconds. It is short, because a
    /// machine outside EC2 may never get a response.
    private static let instanceTimeout: Int = 2000
    /// The statuses with which a service that lacks version 2, such as kube2iam, rejects a token request.
    private static let tokenRejections: Set<Int> = [403, 404, 405]

    /// Returns the credentials of the container's role, or nil if the environment names no agent.
    /// - Throws: The agent's failure.
    /// Source: aws-sdk-go-v2 credentials/endpointcreds.
    func keysOfContainer() async throws(DeliveryFailure) -> AWSKeys? {
        let path: String = variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")
        let url: String =
            path.isEmpty ? variable("AWS_CONTAINER_CREDENTIALS_FULL_URI") : "http://169.254.170.2\(path)"
        guard !url.isEmpty else { return nil }
        var authorization: String = variable("AWS_CONTAINER_AUTHORIZATION_TOKEN")
        let file: String = variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE")
        if !file.isEmpty { authorization = try await token(in: file, of: "container authorization") }
        let fields: [HTTPFields.Field] =
            authorization.isEmpty ? [] : [HTTPFields.Field("Authorization", authorization)]
        do throws(DeliveryFailure) {
            return try Self.keys(in: try await request("GET", url, fields, timeout: Self.containerTimeout))
        } catch {
            throw error.prefixed("failed to get AWS credentials from the container's agent: ")
        }
    }

    /// Returns the credentials of the instance's role, or nil if the environment disables the service.
    /// - Throws: The service's failure.
    /// Source: AWS, "Use IMDSv2"; aws-sdk-go-v2 feature/ec2/imds.
    func keysOfInstance() async throws(DeliveryFailure) -> AWSKeys? {
        if variable("AWS_EC2_METADATA_DISABLED").lowercased() == "true" { return nil }
        var endpoint: String = variable("AWS_EC2_METADATA_SERVICE_ENDPOINT")
        if endpoint.isEmpty { endpoint = "http://169.254.169.254" }
        // The credential helper of IAM Roles Anywhere prints its address with a final slash.
        while endpoint.hasSuffix("/") { endpoint.removeLast() }
        let roles: String = endpoint + "/latest/meta-data/iam/security-credentials/"
        var prefix: String =
            "no AWS credentials found: the instance metadata service, the last source, failed: "
        do throws(DeliveryFailure) {
            let needsToken: Bool = isEnabled("ec2_metadata_v1_disabled")
            var fields: [HTTPFields.Field] = []
            do throws(DeliveryFailure) {
                fields = try await sessionFields(endpoint, needsToken: needsToken)
            } catch {
                // With a hop limit of 1, the response with the token never reaches a container, but the
                // responses of version 1 do.
                guard error.reason == .contextDeadlineExceeded, !needsToken else { throw error }
                prefix += "the token request timed out, and a request without a token failed: "
            }
            let names: String = try Self.text(of: try await request("GET", roles, fields))
            guard let role = names.split(whereSeparator: \.isNewline).first else {
                throw DeliveryFailure("the instance has no role", mayRetry: true)
            }
            return try Self.keys(in: try await request("GET", roles + role, fields))
        } catch {
            throw error.prefixed(prefix)
        }
    }

    /// Returns the header with a session token, or no header if the service has only version 1.
    private func sessionFields(
        _ endpoint: String, needsToken: Bool
    ) async throws(DeliveryFailure) -> [HTTPFields.Field] {
        let lifetime = HTTPFields.Field("X-Aws-Ec2-Metadata-Token-Ttl-Seconds", "21600")
        let response: IncomingResponse = try await request("PUT", endpoint + "/latest/api/token", [lifetime])
        if Self.tokenRejections.contains(response.status), !needsToken { return [] }
        return [HTTPFields.Field("X-Aws-Ec2-Metadata-Token", try Self.text(of: response))]
    }

    /// Sends a request, repeatedly if necessary. It has none of the entry's client settings, so that it uses
    /// no proxy: these services are local, and their responses are secret.
    /// - Throws: The transport error, without the URL, whose path is a secret on ECS.
    private func request(
        _ method: String, _ url: String, _ fields: [HTTPFields.Field],
        timeout: Int = AWSAccess.instanceTimeout
    ) async throws(DeliveryFailure) -> IncomingResponse {
        let headers = HTTPFields([HTTPFields.Field("User-Agent", context.userAgent)] + fields)
        // The agent of ECS responds with 429 to more than 40 requests a second.
        let result: Result<IncomingResponse, TransportFailure> = await retrying(alsoAfter: [429]) { _ in
            await context.http(
                OutgoingRequest(
                    method: method, url: url, headers: headers,
                    timeoutMilliseconds: min(timeout, context.millisecondsLeft(notification))))
        }
        switch result {
        case .success(let response): return response
        case .failure(let failure): throw failure.delivery(ownLimit: nil)
        }
    }

    /// Returns the body of a successful response.
    /// - Throws: An error with the status.
    private static func text(of response: IncomingResponse) throws(DeliveryFailure) -> String {
        try StatusRule.check(response, details: "")
        return String(decoding: response.body, as: UTF8.self)
    }

    private static func keys(in response: IncomingResponse) throws(DeliveryFailure) -> AWSKeys {
        let json: [UInt8] = Array(try text(of: response).utf8)
        // The parser's error is left out, because it may quote a part of the credentials.
        guard let body = try? JSONValue(parsing: json), let access = body["AccessKeyId"]?.string,
            let secret = body["SecretAccessKey"]?.string, !access.isEmpty, !secret.isEmpty
        else { throw DeliveryFailure("the response has no credentials", mayRetry: true) }
        return AWSKeys(accessKey: access, secretKey: secret, sessionToken: body["Token"]?.string ?? "")
    }
}
