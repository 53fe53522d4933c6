import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// Constants that load, as in Alertmanager, but with which nothing can be delivered.
struct UndeliverableConstantTests {
    /// The findings that fail `--strict`, as `KEY CODE`.
    private static func findings(
        _ kind: String, _ entry: String, global: String = "", files: [String: String] = [:],
        variables: [String: String] = [:]
    ) throws -> [String] {
        let source = """
            global: {\(global)}
            route: {receiver: a, group_by: [...]}
            receivers: [{name: a, \(kind)_configs: [{\(entry)}]}]
            """
        let options = ConfigCheck.Options(
            environment: DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil }),
            explains: true)
        let access = FileAccess(read: { Array((files[$0] ?? "").utf8) }, glob: { _ in [] })
        let checked = ConfigCheck(options, adding: ConfigAdditions { variables[$0] }, files: access)
            .check(Array(source.utf8), path: "am.yml")
        try #require(checked.rejection == nil)
        return checked.findings.filter { $0.severity > .note }.map {
            "\($0.path.description.split(separator: ".").last ?? "") \($0.code)"
        }
    }

    @Test(arguments: [
        ("to", "'a@x.test, Night shift <b@x.test>'", true), ("to", #""a@x.test, b@x.test\n""#, true),
        ("to", "'{{ .CommonLabels.severity }}@x.test'", true), ("to", "'a@x.test; b@x.test'", false),
        ("to", #""a@x.test,\nb@x.test""#, false), ("to", "a@x.test.", false), ("to", "'team:;'", false),
        ("to", "team", false), ("from", #""a@x.test\r\n""#, true),
        ("from", #"'"[PROD] Alerts" <a@x.test>'"#, true), ("from", "'[PROD] Alerts <a@x.test>'", false),
        ("from", "Alert Manager", false), ("from", "'a@x.test, b@x.test'", false),
        ("hello", "x.test", true), ("hello", #""x.test\n""#, false),
    ])
    func `a mail setting is reported exactly if delivery fails`(key: String, value: String, works: Bool)
        async throws
    {
        let settings = ["to": "a@x.test", "from": "a@x.test", "smarthost": "'h:25'"].merging([key: value]) {
            $1
        }
        let entry = settings.map { "\($0): \($1)" }.sorted().joined(separator: ", ")
        #expect(try Self.findings("email", entry) == (works ? [] : ["\(key) mail-address-invalid"]))
        let rig = try MailRig(
            configuration: "{route: {receiver: r}, receivers: [{name: r, email_configs: [{\(entry)}]}]}")
        #expect(await (rig.attempt() == "delivered") == works)
    }

    @Test(arguments: [
        ("smtp", 25), ("SMTP", 25), ("mail", 25), ("submission", 587), ("submissions", 465), ("smtps", 465),
        ("ssmtp", 465), ("465", 465), ("65535", 65_535),
    ])
    func `the name of a mail port means the same as its number`(port: String, number: Int) async throws {
        let entry = "to: a@b, from: a@b, smarthost: 'h:\(port)'"
        #expect(try Self.findings("email", entry).isEmpty)
        let rig = try MailRig(
            configuration: "{route: {receiver: r}, receivers: [{name: r, email_configs: [{\(entry)}]}]}")
        await rig.attempt()
        let server: MailServer = try #require(rig.seen.servers.first)
        #expect(MailServer.portNumber(of: server.port) == number)
        #expect(server.isImplicitTLS == (number == 465))
    }

    @Test(arguments: ["smpt", "http", "0", "-25", "65536", "25 "])
    func `any other port is reported, also if it is inherited`(port: String) throws {
        let expected: [String] = ["smarthost mail-address-invalid"]
        let setting = "smarthost: 'h:\(port)'"
        #expect(try Self.findings("email", "to: a@b, from: a@b, \(setting)") == expected)
        #expect(try Self.findings("email", "to: a@b, from: a@b", global: "smtp_\(setting)") == expected)
    }

    @Test func `an inherited sender is reported`() throws {
        let found = try Self.findings("email", "to: a@b, smarthost: 'h:25'", global: "smtp_from: Alerts")
        #expect(found == ["from mail-address-invalid"])
    }

    @Test(
        arguments: [
            ("email", "to: a@b, from: a@b, smarthost: 'büro.test:25'", "smarthost"),
            ("email", "to: a@b, from: a@b, smarthost: 'xn--bro-hoa.test:25', hello: büro", nil),
            ("webhook", "url: 'http://büro.test/'", nil),
            ("webhook", "url: 'http://h/', http_config: {proxy_url: 'http://büro.test'}", nil),
            ("slack", "api_url: 'https://büro.test/x'", nil),
            ("webhook", "url: 'http://h/', payload: {global: {smtp_smarthost: 'büro.test:25'}}", nil),
        ] as [(String, String, String?)])
    func `a host name outside ASCII is reported only if it is not converted`(
        kind: String, entry: String, key: String?
    ) throws {
        #expect(try Self.findings(kind, entry) == (key.map { ["\($0) host-not-ascii"] } ?? []))
    }

    @Test func `a host name in global is reported once`() throws {
        let found = try Self.findings(
            "email", "to: a@b, from: a@b}, {to: b@b, from: a@b", global: "smtp_smarthost: 'büro:25'")
        #expect(found == ["smtp_smarthost host-not-ascii"])
    }

    private static let awsFiles = [
        "/home/.aws/config": """
        [default]
        credential_process = /bin/keys
        [profile sso]
        sso_session = work
        [profile chained]
        role_arn = r
        source_profile = sso
        [profile instance]
        role_arn = r
        credential_source = Ec2InstanceMetadata
        [profile misspelled]
        role_arn = r
        credential_source = Ec2
        [profile roleless]
        credential_source = Ec2InstanceMetadata
        [profile role]
        role_arn = r
        source_profile = static
        [profile static]
        sso_session = work
        aws_access_key_id = a
        aws_secret_access_key = s
        [profile regional]
        region = r
        """
    ]

    @Test(
        arguments: [
            ("", [:], true), ("profile: sso", [:], true), ("profile: chained", [:], true),
            ("profile: misspelled", [:], true), ("profile: roleless", [:], true),
            ("", ["AWS_PROFILE": "sso"], true),
            ("profile: instance", [:], false), ("", ["AWS_DEFAULT_PROFILE": "static"], false),
            ("profile: role", [:], false),
            ("profile: static", [:], false), ("profile: regional", [:], false),
            ("profile: sso, access_key: a, secret_key: s", [:], false),
            ("", ["AWS_ACCESS_KEY_ID": "a", "AWS_SECRET_ACCESS_KEY": "s"], false),
        ] as [(String, [String: String], Bool)])
    func `AWS credentials of an unsupported kind are reported, and named in the delivery error`(
        signing: String, variables: [String: String], isUnsupported: Bool
    ) async throws {
        let entry = "topic_arn: t, sigv4: {region: r, \(signing)}"
        let variables = variables.merging(["HOME": "/home", "AWS_EC2_METADATA_DISABLED": "true"]) { $1 }
        let found = try Self.findings("sns", entry, files: Self.awsFiles, variables: variables)
        #expect(found == (isUnsupported ? ["profile credentials-unsupported"] : []))
        let attempts = try Attempts("sns", "{\(entry)}", files: Self.awsFiles, variables: variables)
        #expect(await attempts.attempt().hasSuffix("which is not supported") == isUnsupported)
    }
}
