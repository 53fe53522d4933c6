import AMConfig
import AMCore
import AMNotify
import AMText
import Testing

/// Secret files that every delivery would reject.
struct SecretFileReviewTests {
    private static let latin1: [UInt8] = [0x47, 0x72, 0xFC, 0x6E] + Array("-walnut".utf8)
    private static let password: String = "basic_auth: {username: u, password_file: /s}"

    /// - Parameter settings: The content of a webhook's `http_config`.
    private static func findings(_ settings: String, content: [UInt8]) throws -> [ReviewFinding] {
        let text: String = """
            route: {receiver: a}
            receivers: [{name: a, webhook_configs: [{url: 'https://h/', http_config: {\(settings)}}]}]
            """
        let files = FileAccess(read: { _ in content }, glob: { _ in [] })
        return try Loading.load(Array(text.utf8)).review(ReviewOptions(), files: files)
            .filter { $0.code == "file-not-text" }
    }

    @Test(arguments: [
        password, "authorization: {credentials_file: /s}", "bearer_token_file: /s",
        "oauth2: {client_id: c, client_secret_file: /s, token_url: 'https://h/'}",
        "http_headers: {X-Key: {files: [/s]}}",
    ])
    func `a file that is not text gets a warning without its content`(settings: String) throws {
        for content in [Self.latin1, Array("w\0a\0l\0n\0u\0t\0".utf8)] {
            let found: [ReviewFinding] = try Self.findings(settings, content: content)
            #expect(found.map(\.severity) == [.warning])
            #expect(found.allSatisfy { $0.sentence.contains("read /s: ") && !$0.sentence.contains("walnut") })
        }
    }

    @Test(arguments: [
        (password, Array("Grün\n".utf8)), (password, [0xFF, 0xFE, 0x47, 0, 0xFC, 0]), (password, []),
        ("tls_config: {ca_file: /s, cert_file: /s, key_file: /s}", latin1),
        (
            "oauth2: {grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer', client_id: c, "
                + "token_url: 'https://h/', client_certificate_key_file: /s}", latin1
        ),
    ])
    func `text and PEM files get none`(settings: String, content: [UInt8]) throws {
        #expect(try Self.findings(settings, content: content).isEmpty)
    }
}
