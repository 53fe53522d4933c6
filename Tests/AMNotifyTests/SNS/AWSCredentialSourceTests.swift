import AMMessages
import AMNotify
import AMText
import Synchronization
import Testing

/// Which source's credentials sign a request to SNS, and what happens if that source fails.
@Suite struct AWSCredentialSourceTests {
    private typealias Outcome = Result<IncomingResponse, TransportFailure>

    private static let container: [String: String] = [
        "AWS_CONTAINER_CREDENTIALS_FULL_URI": "http://127.0.0.1:1/container"
    ]
    private static let agentFailed: String = "failed to get AWS credentials from the container's agent: "
    private static let instanceFailed: String =
        "no AWS credentials found: the instance metadata service, the last source, failed: "

    private static func keys(_ name: String) -> Outcome {
        Attempts.response(200, #"{"AccessKeyId":"\#(name)","SecretAccessKey":"s","Token":"t"}"#)
    }

    /// The response of the services if they work.
    private static func response(to request: OutgoingRequest) -> Outcome {
        switch request.url.replacing("http://127.0.0.1:1", with: "") {
        case "/container": keys("CONTAINER")
        case "/latest/api/token": Attempts.response(200, "session")
        case "/latest/meta-data/iam/security-credentials/": Attempts.response(200, "host\n")
        case "/latest/meta-data/iam/security-credentials/host": keys("INSTANCE")
        case "/sts":
            Attempts.response(200, "<AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>s</SecretAccessKey>")
        case "/sns": Attempts.response(200)
        default: Attempts.response(301)
        }
    }

    /// Makes one attempt on an instance with a role.
    /// - Parameter change: Replaces the responses for which it returns a value.
    /// - Returns: The key that signed the notification or else the failure, and the requests.
    private static func run(
        _ variables: [String: String], signing: String = "region: r", entry: String = "",
        files: [String: String] = [:], userHome: String? = nil,
        change: @escaping @Sendable (OutgoingRequest) -> Outcome? = { _ in nil }
    ) async throws -> (signer: String, sent: [OutgoingRequest]) {
        let machine: [String: String] = [
            "AWS_EC2_METADATA_SERVICE_ENDPOINT": "http://127.0.0.1:1", "AWS_CONFIG_FILE": "/config",
            "AWS_ENDPOINT_URL_STS": "http://127.0.0.1:1/sts",
            "AWS_ENDPOINT_URL_SNS": "http://127.0.0.1:1/sns",
        ]
        let attempts = try Attempts(
            "sns", "{topic_arn: a, sigv4: {\(signing)}, \(entry)}", files: files,
            variables: machine.merging(variables) { $1 }, userHome: userHome,
            service: { change($0) ?? response(to: $0) })
        let result: String = await attempts.attempt()
        guard result == "delivered" else { return (result, attempts.sent) }
        let authorization: String = attempts.sent.last?.headers["Authorization"] ?? ""
        let scope: Substring = authorization.split(separator: "Credential=").last ?? ""
        return (String(scope.prefix { $0 != "/" }), attempts.sent)
    }

    /// Each row has the agent's status and body, the number of requests, and the failure's reason and cause.
    /// Status 0 stands for a refused connection.
    private static let agentFailures: [(Int, String, Int, String, String)] = [
        (500, "", 3, "serverError", "unexpected status code 500"),
        (429, "", 3, "rateLimited", "unexpected status code 429"),
        (403, "", 1, "authError", "unexpected status code 403"),
        (400, "", 1, "clientError", "unexpected status code 400"),
        (200, "<html>", 1, "other", "the response has no credentials"),
        (200, #"{"AccessKeyId":"","SecretAccessKey":""}"#, 1, "other", "the response has no credentials"),
        (0, "", 3, "other", #"Get "<redacted>": dial tcp 127.0.0.1:1: connect: connection refused"#),
    ]

    @Test(arguments: agentFailures)
    func `a failure of a container's agent is reported and retried, and the instance is not asked`(
        status: Int, body: String, requests: Int, reason: String, cause: String
    ) async throws {
        let (signer, sent) = try await Self.run(Self.container) { request in
            guard request.url.hasSuffix("/container") else { return nil }
            return status == 0 ? Attempts.refuses(request) : Attempts.response(status, body)
        }
        #expect(signer == "retry, \(reason): \(Self.agentFailed)\(cause)")
        #expect(sent.map(\.url) == Array(repeating: "http://127.0.0.1:1/container", count: requests))
    }

    @Test(arguments: [429, 500], [true, false])
    func `one error of the chosen source does not fail the attempt`(status: Int, isContainer: Bool)
        async throws
    {
        let count = Mutex<Int>(0)
        let (signer, _) = try await Self.run(isContainer ? Self.container : [:]) { _ in
            count.withLock { count in
                count += 1
                return count == 1 ? Attempts.response(status) : nil
            }
        }
        #expect(signer == (isContainer ? "CONTAINER" : "INSTANCE"))
    }

    @Test(arguments: ["AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", "AWS_WEB_IDENTITY_TOKEN_FILE"])
    func `a missing token file is retried`(variable: String) async throws {
        let (signer, sent) = try await Self.run(Self.container.merging([variable: "/token"]) { $1 })
        #expect(signer.hasPrefix("retry, other: failed to read "))
        #expect(signer.hasSuffix(" token: open /token: no such file or directory"))
        #expect(sent.isEmpty)
    }

    @Test(arguments: ["/", "//"])
    func `the metadata address may end in a slash`(end: String) async throws {
        let (signer, _) = try await Self.run(["AWS_EC2_METADATA_SERVICE_ENDPOINT": "http://127.0.0.1:1" + end]
        )
        #expect(signer == "INSTANCE")
    }

    /// Each row has the status of the token request, `AWS_EC2_METADATA_V1_DISABLED`, the profile's setting, and
    /// whether the attempt continues.
    private static let tokenRejections: [(Int, String, String, Bool)] = [
        (403, "", "", true), (404, "", "", true), (405, "false", "true", true), (403, "TRUE", "", false),
        (403, "", "true", false), (400, "", "", false), (500, "", "", false),
    ]

    @Test(arguments: tokenRejections)
    func `a metadata service that has no tokens is used without one, unless that is disabled`(
        status: Int, variable: String, setting: String, continues: Bool
    ) async throws {
        let (signer, sent) = try await Self.run(
            ["AWS_EC2_METADATA_V1_DISABLED": variable],
            files: ["/config": "[default]\nec2_metadata_v1_disabled = \(setting)"],
            change: { $0.method == "PUT" ? Attempts.response(status, "no") : nil })
        #expect(
            signer.hasSuffix(
                continues ? "INSTANCE" : "\(Self.instanceFailed)unexpected status code \(status)"))
        #expect(sent.filter { $0.method == "GET" }.count == (continues ? 2 : 0))
        #expect(sent.compactMap { $0.headers["X-Aws-Ec2-Metadata-Token"] } == [])
    }

    @Test(arguments: ["", "true"])
    func `after a token request has timed out, version 1 is used unless it is disabled`(disabled: String)
        async throws
    {
        let (signer, sent) = try await Self.run(["AWS_EC2_METADATA_V1_DISABLED": disabled]) { request in
            request.method == "PUT" ? .failure(TransportFailure(.timeout, "late")) : nil
        }
        #expect(
            signer
                == (disabled.isEmpty
                    ? "INSTANCE" : "retry, contextDeadlineExceeded: \(Self.instanceFailed)late"))
        #expect(sent.map(\.method) == (disabled.isEmpty ? ["PUT", "GET", "GET", "POST"] : ["PUT"]))
        #expect(sent.compactMap { $0.headers["X-Aws-Ec2-Metadata-Token"] } == [])
    }

    @Test func `if version 1 fails too, the error names the token request's timeout`() async throws {
        let (signer, _) = try await Self.run([:]) { request in
            request.method == "PUT" ? .failure(TransportFailure(.timeout, "late")) : Attempts.response(401)
        }
        let cause =
            "the token request timed out, and a request without a token failed: unexpected status code 401"
        #expect(signer == "retry, authError: \(Self.instanceFailed)\(cause)")
    }

    @Test func `a cancelled token request ends the attempt`() async throws {
        let (signer, sent) = try await Self.run([:]) { _ in .failure(TransportFailure(.cancelled, "canceled"))
        }
        #expect(signer == "failed, contextCanceled: \(Self.instanceFailed)canceled")
        #expect(sent.count == 1)
    }

    /// Each row has settings of `sigv4` and variables with which STS is asked.
    private static let roles: [(String, [String: String])] = [
        ("role_arn: b", [:]), ("profile: role", [:]),
        ("", ["AWS_WEB_IDENTITY_TOKEN_FILE": "/token", "AWS_ROLE_ARN": "b"]),
    ]

    @Test(arguments: roles.indices, [(400, "clientError"), (403, "authError")])
    func `any rejection by STS is retried`(index: Int, rejection: (Int, String)) async throws {
        let (signing, variables) = Self.roles[index]
        let files = [
            "/token": "jwt", "/config": "[profile role]\nrole_arn = b\nweb_identity_token_file = /token",
        ]
        let (signer, _) = try await Self.run(variables, signing: "region: r, \(signing)", files: files) {
            request in
            request.url.hasSuffix("/sts") ? Attempts.response(rejection.0, "<Message>no</Message>") : nil
        }
        let cause = "failed to get AWS credentials from STS: unexpected status code \(rejection.0): no"
        #expect(signer == "retry, \(rejection.1): \(cause)")
    }

    private static func assumeRole(
        from source: String, _ variables: [String: String]
    ) async throws -> (signer: String, sent: [OutgoingRequest]) {
        let file = "[profile team]\nrole_arn = b\nexternal_id = x\ncredential_source = \(source)"
        return try await run(variables, signing: "region: r, profile: team", files: ["/config": file])
    }

    @Test(arguments: [
        ("Environment", "ENV"), ("EcsContainer", "CONTAINER"), ("Ec2InstanceMetadata", "INSTANCE"),
    ])
    func `a profile's role is assumed with its credential_source`(source: String, key: String) async throws {
        let all = Self.container.merging(["AWS_ACCESS_KEY_ID": "ENV", "AWS_SECRET_ACCESS_KEY": "s"]) { $1 }
        let (signer, sent) = try await Self.assumeRole(from: source, all)
        let request = try #require(sent.first { $0.url.hasSuffix("/sts") })
        #expect(signer == "ROLE")
        #expect(request.headers["Authorization"]?.contains("Credential=\(key)/") == true)
        #expect(request.text.contains("ExternalId=x&RoleArn=b&"))
    }

    @Test(arguments: ["Environment", "EcsContainer", "Ec2InstanceMetadata"])
    func `a credential_source that is not set up is named, and no other is used`(source: String) async throws
    {
        let disabled = String(source == "Ec2InstanceMetadata")
        let (signer, sent) = try await Self.assumeRole(from: source, ["AWS_EC2_METADATA_DISABLED": disabled])
        #expect(
            signer.hasPrefix(
                "retry, other: no AWS credentials found: the profile's credential_source is \(source), but "))
        #expect(sent.isEmpty)
    }

    @Test(
        arguments: [
            (["AWS_DEFAULT_PROFILE": "a"], "A"), (["AWS_DEFAULT_PROFILE": "a", "AWS_PROFILE": "b"], "B"),
            (["AWS_DEFAULT_PROFILE": "a", "AWS_PROFILE": ""], "A"),
        ] as [([String: String], String)])
    func `AWS_DEFAULT_PROFILE comes after AWS_PROFILE`(variables: [String: String], key: String) async throws
    {
        let profiles = ["a", "b"].map {
            "[profile \($0)]\naws_access_key_id = \($0.uppercased())\naws_secret_access_key = s\n"
        }
        #expect(try await Self.run(variables, files: ["/config": profiles.joined()]).signer == key)
    }

    @Test(
        arguments: [
            ([:], "/user", "USER"), (["HOME": ""], "/user", "USER"),
            (["HOME": "/other"], "/user", "INSTANCE"),
            ([:], nil, "INSTANCE"),
        ] as [([String: String], String?, String)])
    func `without HOME, the files are in the home directory of the user database`(
        variables: [String: String], home: String?, key: String
    ) async throws {
        let files = [
            "/user/.aws/credentials": "[default]\naws_access_key_id = USER\naws_secret_access_key = s"
        ]
        #expect(try await Self.run(variables, files: files, userHome: home).signer == key)
    }

    @Test func `a profile of an unsupported kind is skipped, and named if the next source fails`()
        async throws
    {
        let files: [String: String] = ["/config": "[default]\ncredential_process = /bin/keys"]
        #expect(try await Self.run([:], files: files).signer == "INSTANCE")
        let (signer, _) = try await Self.run([:], files: files, change: { _ in Attempts.response(400) })
        #expect(signer.contains("uses credential_process, which is not supported; \(Self.instanceFailed)"))
    }

    @Test func `a profile that may be in an unreadable file is reported with the read error`() async throws {
        let variables: [String: String] = ["AWS_SHARED_CREDENTIALS_FILE": "/forbidden"]
        let (signer, _) = try await Self.run(variables, signing: "profile: paging")
        #expect(signer.hasSuffix("not found in /config or /forbidden; open /forbidden: permission denied"))
        #expect(try await Self.run(variables).signer == "INSTANCE")
    }

    @Test(
        arguments: [
            ("profile: paging", [:], "paging"), ("", ["AWS_PROFILE": "paging"], "paging"),
            ("profile: default", [:], "default"), ("profile: chained", [:], "base"),
        ] as [(String, [String: String], String)])
    func `a missing profile fails the attempt, and nothing else signs`(
        signing: String, variables: [String: String], name: String
    ) async throws {
        let files: [String: String] = ["/config": "[profile chained]\nrole_arn = b\nsource_profile = base"]
        let (signer, sent) = try await Self.run(variables, signing: signing, files: files)
        #expect(signer == "retry, other: the AWS profile \"\(name)\" was not found in /config")
        #expect(sent.isEmpty)
    }

    @Test(
        arguments: [
            ("profile: empty", [:], "INSTANCE"), ("", ["AWS_DEFAULT_PROFILE": "paging"], "INSTANCE"),
            ("profile: paging, access_key: OWN, secret_key: s", [:], "OWN"),
            ("", ["AWS_PROFILE": "paging", "AWS_ACCESS_KEY_ID": "ENV", "AWS_SECRET_ACCESS_KEY": "s"], "ENV"),
        ] as [(String, [String: String], String)])
    func `a profile may be empty, and may be missing if it is not needed`(
        signing: String, variables: [String: String], key: String
    ) async throws {
        let files: [String: String] = ["/config": "[profile empty]"]
        #expect(try await Self.run(variables, signing: "region: r, " + signing, files: files).signer == key)
    }

    @Test(
        arguments: [
            ("aws_access_key_id = OWN\naws_secret_access_key = s", true, ["OWN", "ROLE"]),
            ("", true, ["CONTAINER", "ROLE"]), ("", false, ["INSTANCE", "ROLE"]),
            ("sso_session = work", false, ["INSTANCE"]), ("credential_source = Ec2", false, ["INSTANCE"]),
        ] as [(String, Bool, [String])])
    func `a profile's role without a source is assumed with its own keys, or else the machine's`(
        more: String, isContainer: Bool, keys: [String]
    ) async throws {
        let files: [String: String] = ["/config": "[default]\nrole_arn = b\n" + more]
        let (_, sent) = try await Self.run(isContainer ? Self.container : [:], files: files)
        let signers: [String] = sent.compactMap { request in
            let scope: Substring? = request.headers["Authorization"]?.split(separator: "Credential=").last
            return scope.map { String($0.prefix { $0 != "/" }) }
        }
        #expect(signers == keys)
    }

    @Test func `only a configured profile comes before the environment`() async throws {
        let files: [String: String] = [
            "/config": "[profile team]\naws_access_key_id = PROFILE\naws_secret_access_key = s",
            "/token": "jwt",
        ]
        let sources: [[String: String]] = [
            ["AWS_ACCESS_KEY_ID": "ENV", "AWS_SECRET_ACCESS_KEY": "s"],
            ["AWS_WEB_IDENTITY_TOKEN_FILE": "/token", "AWS_ROLE_ARN": "b"], Self.container,
        ]
        var signers: [String] = []
        for signing in ["region: r", "region: r, profile: team"] {
            for source in sources {
                let variables: [String: String] = source.merging(["AWS_PROFILE": "team"]) { $1 }
                signers.append(try await Self.run(variables, signing: signing, files: files).signer)
            }
        }
        #expect(signers == ["ENV", "ROLE", "PROFILE", "PROFILE", "PROFILE", "PROFILE"])
    }

    private static let values: [(String, String)] = [
        (#"= "KEY""#, "KEY"), ("= 'KEY'", "KEY"), (": KEY", "KEY"), (#"="KEY" # old"#, "KEY"),
        ("= KEY\t; old", "KEY"), ("= K#E;Y", "K#E;Y"), ("= K:E=Y", "K:E=Y"), (": K=EY", "K=EY"),
        (#"= "KEY'"#, #""KEY'"#), (#"= """#, "INSTANCE"),
    ]

    @Test(arguments: values)
    func `values in AWS's files are read as the SDK reads them`(written: String, key: String) async throws {
        let file: String = "[default]\r\naws_access_key_id \(written)\r\naws_secret_access_key = s\r\n"
        #expect(try await Self.run([:], files: ["/config": file]).signer == key)
    }

    @Test(arguments: [true, false])
    func `local services are asked without the entry's client settings`(isContainer: Bool) async throws {
        let (_, sent) = try await Self.run(
            isContainer ? Self.container : [:], signing: "region: r, role_arn: b",
            entry: "use_aws_http_client: true, http_config: {proxy_url: 'http://127.0.0.1:2'}")
        let local: [HTTPClientOptions] = Array(repeating: HTTPClientOptions(), count: isContainer ? 1 : 3)
        #expect(sent.dropLast(2).map(\.options) == local)
        let proxy: HTTPClientOptions.Proxy = .url("http://127.0.0.1:2", noProxy: "")
        #expect(sent.suffix(2).map(\.options.proxy) == [proxy, proxy])
    }
}
