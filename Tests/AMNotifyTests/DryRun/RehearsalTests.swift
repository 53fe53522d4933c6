import AMConfig
import AMCore
import AMMessages
import AMText
import Testing

@testable import AMNotify

/// Which failures a shadow reports while made-up contents replace its missing secret files.
struct RehearsalTests {
    private static let broken: String = #"'{{ template "missing" . }}'"#
    private static let responder: String = "{type: team, name: \(broken)}"
    private static let token: String = "http_config: {authorization: {credentials_file: /token}}"
    private static let mail: String =
        "smarthost: '127.0.0.1:9', auth_username: a, auth_password_file: /password"

    private static func rehearse(_ kind: String, _ entry: String) async throws -> String? {
        let text = "{route: {receiver: r}, receivers: [{name: r, \(kind)_configs: [{\(entry)}]}]}"
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        let configuration = try ConfigurationLoader(catalogue: .known, environment: environment)
            .load(Array(text.utf8), directory: "/")
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        let context = IntegrationContext(
            http: Attempts.refuses, readFile: { .failure(TextFailure("open \($0)", isMissing: true)) },
            externalURL: "http://am", userAgent: "AM/1", millisecondsLeft: { _ in 9_000 })
        let notification = OneAttempt.notification(
            configuration.receivers[0].integrations[0], isResolved: false)
        return await (try LoadedConfiguration(configuration, IntegrationResources(files: files)))
            .rehearse(notification, in: context)
    }

    /// These fields have no fallback, so their templates fail the attempt.
    @Test(arguments: [
        ("webhook", #"url: 'http://127.0.0.1:9/{{ template "missing" . }}', "# + token),
        ("pagerduty", "url: 'http://127.0.0.1:9/', routing_key: \(broken), \(token)"),
        ("jira", "api_url: 'http://127.0.0.1:9/', issue_type: Bug, project: \(broken), \(token)"),
        ("sns", "api_url: 'http://127.0.0.1:9/', sigv4: {region: r}, topic_arn: \(broken), \(token)"),
        ("opsgenie", "api_url: 'http://127.0.0.1:9/', api_key_file: /key, responders: [\(responder)]"),
        ("email", "from: a@localhost, to: \(broken), \(mail)"),
        ("email", "from: \(broken), to: a@localhost, \(mail)"),
    ])
    func `a failed template is reported`(kind: String, entry: String) async throws {
        #expect(try await Self.rehearse(kind, entry)?.contains(#""missing" not defined"#) == true)
    }

    @Test func `a failure that a made-up response causes is not reported, whatever its words`() async throws {
        let entry = "url: 'http://127.0.0.1:9/', success_pattern: template stored"
        #expect(try await Self.rehearse("webhook", entry) == nil)
    }
}
