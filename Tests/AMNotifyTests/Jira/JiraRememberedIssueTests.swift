import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// When the issue in the notification log is used, if the search finds nothing.
@Suite struct JiraRememberedIssueTests {
    private static let site = "http://h/a/rest/api/2"

    /// Delivers one notification to a Jira that has an open issue with any key.
    /// - Parameter status: The status of the request for the issue itself.
    /// - Parameter shown: The body of that response.
    /// - Returns: The result with the methods of the requests after the search, and the new log values.
    private static func deliver(
        to url: String = site, project: String = "P", _ alert: NotifiedAlert = Attempts.firing,
        kept: [LogEntry.ReceiverPair] = [], status: Int = 200, shown: String = ""
    ) async throws -> (steps: String, kept: [LogEntry.ReceiverPair]) {
        let entry = "{api_url: '\(url)', project: '\(project)', issue_type: Bug}"
        let attempts = try Attempts("jira", entry) { request in
            if request.url.hasSuffix("/search") { return Attempts.response(200, #"{"issues":[]}"#) }
            return request.method == "GET"
                ? Attempts.response(status, shown) : Attempts.response(201, #"{"key":"P-1"}"#)
        }
        let result = await attempts.attempt([alert], kept: kept).prefix { $0 != "," }
        let steps = [String(result)] + attempts.sent.dropFirst().map(\.method)
        return (steps.joined(separator: " "), attempts.kept ?? kept)
    }

    @Test(
        arguments: [
            ("http://other/a/rest/api/2", "P"), ("http://h:8080/a/rest/api/2", "P"),
            ("http://h/b/rest/api/2", "P"),
            (site, "Q"), (site, "{{ .CommonLabels.severity }}"),
        ])
    func `another site or project gets an issue of its own`(url: String, project: String) async throws {
        let old = try await Self.deliver().kept
        #expect(
            try await Self.deliver(to: url, project: project, Attempts.resolved, kept: old).steps
                == "delivered")
        let created = try await Self.deliver(to: url, project: project, kept: old)
        #expect(created.steps == "delivered POST")
        #expect(
            try await Self.deliver(to: url, project: project, kept: created.kept).steps == "delivered GET PUT"
        )
    }

    @Test(arguments: [(site + "/", "P"), ("http://user:new@h/a/rest/api/2", "P"), (site, #"{{ "P" }}"#)])
    func `another spelling of the site or project keeps the issue`(url: String, project: String) async throws
    {
        let old = try await Self.deliver().kept
        #expect(try await Self.deliver(to: url, project: project, kept: old).steps == "delivered GET PUT")
    }

    @Test func `a templated project is compared as it is rendered`() async throws {
        let project = "{{ .CommonLabels.team }}"
        let old = try await Self.deliver(project: project, Attempts.alert(["team": "A"])).kept
        #expect(
            try await Self.deliver(project: project, Attempts.alert(["team": "B"]), kept: old).steps
                == "delivered POST")
    }

    @Test func `the previous release's key is used, and that release can read ours`() async throws {
        let key = LogEntry.ReceiverPair(key: "jiraIssue", value: .text("P-1"))
        let updated = try await Self.deliver(kept: [key])
        #expect(updated.steps == "delivered GET PUT")
        #expect(updated.kept.first == key)
        #expect(try await Self.deliver(project: "Q", kept: updated.kept).steps == "delivered POST")
    }

    private static func remembering(_ value: String) -> [LogEntry.ReceiverPair] {
        [LogEntry.ReceiverPair(key: "jiraIssue", value: .text(value))]
    }

    @Test(arguments: [#"{"id":"17","key":"DB-7"}"#, #"{"key":"DB-7"}"#, #"{"id":"17","key":"P-9"}"#])
    func `a moved issue is neither updated nor closed, and the group gets a new one`(shown: String)
        async throws
    {
        let old = Self.remembering("P-0")
        #expect(try await Self.deliver(Attempts.resolved, kept: old, shown: shown).steps == "delivered GET")
        let created = try await Self.deliver(kept: old, shown: shown)
        #expect(created.steps == "delivered GET POST" && created.kept.first == Self.remembering("P-1").first)
    }

    @Test(arguments: [
        ("P-1", #"{"id":"17","key":"P-1"}"#), ("17", #"{"id":"17","key":"P-1"}"#), ("P-1", #"{"id":"17"}"#),
        ("P-1", #"{"key":""}"#), ("P-1", #"{"key":null}"#), ("P-1", "{}"), ("P-1", "<html>"),
    ])
    func `an issue is still used if the response has its key or ID, or no key`(
        remembered: String, shown: String
    )
        async throws
    {
        #expect(
            try await Self.deliver(kept: Self.remembering(remembered), shown: shown).steps
                == "delivered GET PUT")
    }

    @Test(arguments: [302, 400, 401, 403, 404, 405, 410, 429, 500, 503])
    func `an error of the extra request that is not retried does not block a new issue`(status: Int)
        async throws
    {
        let old = try await Self.deliver().kept
        let expected = status == 429 || status >= 500 ? "retry GET" : "delivered GET POST"
        #expect(try await Self.deliver(kept: old, status: status).steps == expected)
    }
}
