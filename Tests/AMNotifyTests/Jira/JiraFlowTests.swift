import AMMessages
import AMText
import Testing

/// The requests to Jira for each state of an issue.
@Suite struct JiraFlowTests {
    private static let entry = """
        {api_url: 'http://h/rest/api/2/', project: P, issue_type: T, summary: s, description: d, priority: '', \
        reopen_transition: Open, resolve_transition: Close, reopen_duration: 90s}
        """

    /// A Jira whose search finds `issues` and which offers these transitions.
    private static func service(
        _ issues: String, transitions: String = #"[{"id":"1","name":"Open"},{"id":"2","name":"Close"}]"#,
        failing: String = "-", with status: Int = 500
    ) -> OneAttempt.Service {
        { request in
            let isFailing = (request.method + " " + request.url).hasSuffix(failing)
            let body =
                request.url.hasSuffix("/search")
                ? "{\"issues\":\(issues)}"
                : request.method == "GET" ? "{\"transitions\":\(transitions)}" : "{}"
            return .success(
                IncomingResponse(status: isFailing ? status : 200, body: isFailing ? [] : Array(body.utf8)))
        }
    }

    private static func steps(_ end: OneAttempt) -> String {
        end.sent.map { request in
            let path = request.url.replacing("http://h/rest/api/2/", with: "")
            return path.hasPrefix("issue") && path.hasSuffix("s") && request.method == "POST"
                ? "\(request.method) \(path) \(String(decoding: request.body.dropLast(), as: UTF8.self))"
                : "\(request.method) \(path)"
        }.joined(separator: ", ")
    }

    private static func issue(_ category: String) -> String {
        #"[{"key":"P-1","fields":{"status":{"statusCategory":{"key":"\#(category)"}}}}]"#
    }

    @Test func `each state of the issue has its own requests`() async throws {
        let update = "POST search, PUT issue/P-1"
        let moves = update + ", GET issue/P-1/transitions, POST issue/P-1/transitions "
        let table: [(issues: String, isResolved: Bool, steps: String)] = [
            ("[]", false, "POST search, POST issue"), ("[]", true, "POST search"),
            (Self.issue("new"), false, update), (Self.issue("done"), true, update),
            (Self.issue("new"), true, moves + #"{"transition":{"id":"2"}}"#),
            (Self.issue("done"), false, moves + #"{"transition":{"id":"1"}}"#),
            (#"[{"key":"P-1"}]"#, true, update), (#"[{"key":"P-1","fields":{"status":null}}]"#, true, update),
        ]
        var faults: [String] = []
        for (issues, isResolved, steps) in table {
            let end = try await OneAttempt(
                "jira", Self.entry, isResolved: isResolved, service: Self.service(issues))
            if end.outcome != "delivered" || Self.steps(end) != steps {
                faults.append("\(issues), \(isResolved): \(end.outcome), \(Self.steps(end))")
            }
        }
        #expect(faults == [])
    }

    @Test func `an error names its step, and is retried from the search if that may help`()
        async throws
    {
        let lookup = "failed to look up existing issues: "
        let new = Self.issue("new")
        let code = "unexpected status code"
        let table: [(OneAttempt.Service, isResolved: Bool, String)] = [
            (
                Self.service("[]", failing: "/search"), false,
                "retry, serverError: \(lookup)HTTP request to JIRA API: \(code) 500"
            ),
            (
                Self.service("[]", failing: "/search", with: 401), false,
                "failed, authError: \(lookup)HTTP request to JIRA API: \(code) 401"
            ),
            (
                Self.service("3"), false,
                "failed, other: \(lookup)json: cannot unmarshal number into "
                    + "Go struct field issueSearchResult.issues of type []jira.issue"
            ),
            (
                Self.service("[]", failing: "/issue", with: 429), false,
                "retry, rateLimited: failed to POST request to \"issue\": \(code) 429"
            ),
            (
                Self.service(new, failing: "PUT http://h/rest/api/2/issue/P-1", with: 404), true,
                "failed, clientError: failed to PUT request to \"issue/P-1\": \(code) 404"
            ),
            (Self.service(new, failing: "/transitions", with: 503), true, "retry, serverError: \(code) 503"),
            (
                Self.service(new, transitions: "[]"), true,
                "failed, other: can't find transition Close for issue P-1"
            ),
            (
                { .failure(TransportFailure(.connection, operation: "Post", url: $0.url, cause: "EOF")) },
                false,
                "retry, other: \(lookup)HTTP request to JIRA API: Post \"http://h/rest/api/2/search\": EOF"
            ),
        ]
        var faults: [String] = []
        for (service, isResolved, expected) in table {
            let end = try await OneAttempt("jira", Self.entry, isResolved: isResolved, service: service)
            if end.outcome != expected { faults.append("\(expected): \(end.outcome)") }
        }
        #expect(faults == [])
    }

    @Test func `the search follows the settings`() async throws {
        func first(_ change: (String) -> String) async throws -> (url: String, jql: String) {
            let end = try await OneAttempt(
                "jira", change(Self.entry), service: OneAttempt.responding(200, #"{"issues":[]}"#))
            let request = end.sent.first
            let jql = try JSONValue(parsing: request?.body ?? [])["jql"]?.string ?? ""
            return (request?.url ?? "", String(jql.split(separator: " and project").first ?? ""))
        }
        let cloud = "http://x.atlassian.net/rest/api/3/search/jql"
        let found = [
            try await first { $0 }.jql,
            try await first { $0.replacing("90s", with: "59s") }.jql,
            try await first { $0.replacing("reopen_transition: Open, ", with: "") }.jql,
            try await first { $0.replacing("priority", with: #"wont_fix_resolution: 'a"b', priority"#) }.jql,
            try await first { $0.replacing("//h/", with: "//x.atlassian.net/") }.url,
            try await first { $0.replacing("project", with: "api_type: cloud, project") }.url,
            try await first {
                $0.replacing("//h/", with: "//x.atlassian.net/")
                    .replacing("project", with: "api_type: datacenter, project")
            }.url,
        ]
        let recent = "(resolutiondate is EMPTY OR resolutiondate >= -1m)"
        let expected = [
            recent, "statusCategory != Done", "statusCategory != Done",
            #"(resolution is EMPTY or resolution != "a\"b") and "# + recent, cloud,
            "http://h/rest/api/3/search/jql", "http://x.atlassian.net/rest/api/2/search",
        ]
        #expect(found == expected)
    }

    @Test func `a document for version 3 is sent as written, without the blanks between its parts`()
        async throws
    {
        func body(_ description: String) async throws -> String {
            let entry = Self.entry.replacing("/2/", with: "/3/")
                .replacing("description: d", with: "description: '\(description)'")
            let end = try await OneAttempt(
                "jira", entry, service: OneAttempt.responding(200, #"{"issues":[]}"#))
            guard let body = end.sent.last?.body, end.sent.count == 2 else { return end.outcome }
            let text = String(decoding: body, as: UTF8.self)
            return String(text[..<(text.firstRange(of: #""issuetype"#)?.lowerBound ?? text.endIndex)])
        }
        let found = [
            try await body(#" {"type" : "doc", "a" : "x \" \\ y/<\/", "b":[1.0 , 2]} "#),
            try await body("  "),
            try await body("no document"),
        ]
        let expected = [
            #"{"fields":{"description":{"type":"doc","a":"x \" \\ y/\u003c/","b":[1.0,2]},"#, #"{"fields":{"#,
            #"{"fields":{"description":{"type":"doc","version":1,"content":[{"type":"paragraph","content":"#
                + #"[{"type":"text","text":"no document"}]}]},"#,
        ]
        #expect(found == expected)
    }

    /// Each row has the header of every response, whether the search finds an issue, and whether the attempt
    /// fails.
    private static let logins: [(String, Bool, Bool)] = [
        ("AUTHENTICATED_FAILED", false, true), ("OUT, AUTHENTICATED_FAILED", false, true),
        ("OK", false, false),
        ("OUT", false, false), ("AUTHENTICATED_FAILED", true, false),
    ]

    @Test(arguments: logins, [true, false])
    func `an empty search is a failure only if Jira has rejected the credentials`(
        login: (reason: String, isFound: Bool, fails: Bool), isResolved: Bool
    ) async throws {
        let jira: OneAttempt.Service = Self.service(login.isFound ? Self.issue("new") : "[]")
        let end = try await OneAttempt("jira", Self.entry, isResolved: isResolved) { request in
            jira(request).map { response in
                var response: IncomingResponse = response
                response.headers.add("x-seraph-loginreason", login.reason)
                return response
            }
        }
        let failure: String =
            "failed, authError: failed to look up existing issues: Jira rejected the credentials"
        #expect(end.outcome.hasPrefix(login.fails ? failure : "delivered"))
    }
}
