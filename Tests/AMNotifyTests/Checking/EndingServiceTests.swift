import AMConfig
import AMCore
import AMNotify
import AMText
import Testing

/// The findings about discontinued services, and about settings that a service does not accept.
struct EndingServiceTests {
    private static let files = FileAccess(
        read: { (_) throws(FileAccess.Failure) in [] }, glob: { (_) throws(FileAccess.Failure) in [] })

    /// The findings about entries of a receiver, as `KEY: SEVERITY CODE`.
    private static func findings(_ kind: String, _ entries: String, global: String = "{}") -> [String] {
        let source = """
            global: \(global)
            route: {receiver: a}
            receivers: [{name: a, \(kind)_configs: [\(entries)]}]
            """
        let options = ConfigCheck.Options(
            environment: DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil }),
            explains: true)
        let checked = ConfigCheck(options, files: files).check(Array(source.utf8), path: "am.yml")
        if let rejection = checked.rejection { return [rejection.text] }
        return checked.findings.filter { $0.code.hasPrefix("service-") }.map { finding in
            let key = finding.path.description.split(separator: "].").last ?? ""
            return "\(key): \(finding.severity.name) \(finding.code)"
        }
    }

    private static let mail = "to: a@b, from: a@b"
    private static let tokens = "auth_xoauth2: {client_id: i, token_url: 'http://t'}"
    private static let login = "auth_username: u, auth_password: p"

    private static let table: [(String, String, [String])] = [
        ("msteams", "{webhook_url: 'https://x.webhook.office.com/w'}", ["webhook_url: warning service-ends"]),
        ("msteams", "{webhook_url: 'https://outlook.office.com/w'}", ["webhook_url: warning service-ends"]),
        (
            "msteamsv2", "{webhook_url: 'https://X.webhook.office.com/w'}",
            ["webhook_url: warning service-ends"]
        ),
        ("msteamsv2", "{webhook_url: 'https://x.logic.azure.com:443/w'}", ["webhook_url: note service-ends"]),
        ("msteams", "{webhook_url: 'http://proxy/webhook.office.com'}", []),
        ("msteams", "{webhook_url_file: /u}", ["webhook_url_file: note service-ends"]),
        ("msteamsv2", "{webhook_url_file: /u}", []),
        ("opsgenie", "{api_key: k}", ["api_url: warning service-ends"]),
        (
            "opsgenie", "{api_key: k, api_url: 'https://api.eu.opsgenie.com/'}",
            ["api_url: warning service-ends"]
        ),
        ("opsgenie", "{api_key: k, api_url: 'https://api.atlassian.com/jsm/ops/integration/'}", []),
        ("slack", "{api_url: 'https://hooks.slack.com/a'}, {app_token: t}", []),
        (
            "email", "{\(mail), smarthost: 'smtp.office365.com:587', \(login)}",
            ["smarthost: warning service-ends"]
        ),
        ("email", "{\(mail), smarthost: 'smtp.office365.com:587'}", []),
        ("email", "{\(mail), smarthost: 'smtp.office365.com:587', \(login), \(tokens)}", []),
        ("email", "{\(mail), smarthost: 'mail:587', \(login)}", []),
        (
            "pushover", "{user_key: u, token: t, retry: 10s, expire: 24h}",
            ["expire: warning service-limit", "retry: warning service-limit"]
        ),
        ("pushover", "{user_key: u, token: t, retry: 30s, expire: 3h}", []),
    ]

    @Test func `only entries of services that end are reported`() {
        var faults: [String] = []
        for (kind, entries, expected) in Self.table {
            let found = Self.findings(kind, entries).sorted()
            if found != expected { faults.append("\(kind) \(entries): \(found)") }
        }
        #expect(faults == [])
    }

    @Test func `inherited settings count too`() {
        let global =
            "{smtp_smarthost: 'smtp.office365.com:587', smtp_auth_username: u, smtp_auth_password: p}"
        let found = Self.findings("email", "{\(Self.mail)}, {\(Self.mail)}", global: global)
        #expect(found == ["smarthost: warning service-ends", "smarthost: warning service-ends"])
    }
}
