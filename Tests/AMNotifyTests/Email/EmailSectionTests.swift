import AMConfig
import AMCore
import AMMessages
import AMText
import Testing

@testable import AMNotify

/// What an entry of `email_configs` inherits from `global`.
@Suite struct EmailSectionTests {
    private static func email(_ entry: String, global: String) throws -> Email {
        try emails([entry], global: global)[0]
    }

    private static func emails(_ entries: [String], global: String) throws -> [Email] {
        let list = entries.map { "{to: b@a.test, \($0)}" }.joined(separator: ", ")
        let loader = ConfigurationLoader(
            catalogue: .known,
            environment: DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil }))
        let text =
            "{global: {smtp_smarthost: 'h:25', smtp_from: a@a.test, \(global)}, route: {receiver: a}, "
            + "receivers: [{name: a, email_configs: [\(list)]}]}"
        let configuration = try loader.load(Array(text.utf8), directory: "/etc/am")
        let access = FileAccess(
            read: { (path) throws(FileAccess.Failure) in throw FileAccess.Failure("open \(path)") },
            glob: { (_) throws(FileAccess.Failure) in [] })
        let made = try configuration.receivers[0].build(IntegrationResources(files: access))
        return try made.map { try #require($0.integration as? Email) }
    }

    @Test func `a secret of the entry wins over the file of global, and the other way round`() throws {
        let table: [(String, String, HTTPClientOptions.Secret)] = [
            ("auth_secret: own", "smtp_auth_secret_file: /g", .inline("own")),
            ("auth_secret_file: /own", "smtp_auth_secret: g", .file("/own")),
            ("hello: x", "smtp_auth_secret_file: /g", .file("/g")),
            ("auth_password: own", "smtp_auth_password_file: /g", .inline("")),
        ]
        for (entry, global, expected) in table {
            #expect(try Self.email(entry, global: global).secret == expected)
        }
    }

    @Test func `settings for tokens are inherited, unless the entry has another login`() throws {
        let global =
            "smtp_auth_username: a@a.test, smtp_auth_xoauth2: {client_id: i, client_secret_file: s, token_url: 'http://t'}"
        let inherited = try Self.email("hello: x", global: global).tokens
        #expect(inherited?.grant == .clientCredentials(secret: .file("/etc/am/s")))
        #expect(try Self.email("auth_password: p", global: global).tokens == nil)
    }

    @Test func `entries that share the settings of global do not take those of a neighbour`() throws {
        let entries = ["", "hello: own, require_tls: false", "", "smarthost: 'other:465'", "from: c@a.test"]
        let emails = try Self.emails(entries, global: "smtp_hello: all")
        #expect(
            emails.map { "\($0.smtp.hello) \($0.smarthost) \($0.requiresTLS) \($0.from.source)" } == [
                "all h:25 true a@a.test", "own h:25 false a@a.test", "all h:25 true a@a.test",
                "all other:465 true a@a.test", "all h:25 true c@a.test",
            ])
    }

    @Test func `written headers replace the default ones`() throws {
        let emails = try Self.emails(["headers: {to: t, subject: s, cc: c}", ""], global: "")
        #expect(
            emails[0].headers.map { "\($0.name): \($0.value.source)" }
                == ["Cc: c", "From: a@a.test", "Subject: s", "To: t"])
        #expect(emails[1].headers.map(\.name) == ["From", "Subject", "To"])
    }

    @Test func `invalid settings for tokens are refused by name`() {
        let table = [
            ("auth_xoauth2: {client_id: i, token_url: 'http://t'}", "auth_username"),
            ("auth_username: a, auth_xoauth2: {token_url: 'http://t'}", "client_id"),
            ("auth_username: a, auth_xoauth2: {client_id: i}", "token_url"),
        ]
        for (entry, expected) in table {
            let error = #expect(throws: ConfigError.self) { try Self.email(entry, global: "smtp_hello: x") }
            #expect(error?.text.contains(expected) == true)
        }
    }
}
