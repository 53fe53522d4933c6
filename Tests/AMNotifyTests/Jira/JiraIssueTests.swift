import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// Issues that Jira accepts, and only one for each group.
@Suite struct JiraIssueTests {
    private static func attempts(
        _ version: Int, _ entry: String = "", service: Attempts.Service? = nil
    ) throws -> Attempts {
        try Attempts(
            "jira", "{api_url: 'http://h/rest/api/\(version)/', project: P, issue_type: Bug\(entry)}",
            service: service ?? StrictService.service(to: "jira"))
    }

    private static func fields(_ attempts: Attempts) -> JSONValue? {
        attempts.sent.last.flatMap { StrictService.json($0)["fields"] }
    }

    /// The lines of a document, an empty one between paragraphs.
    private static func lines(_ document: JSONValue?) -> [String] {
        let paragraphs = (document?["content"]?.array ?? []).map { paragraph in
            (paragraph["content"]?.array ?? []).compactMap { $0["text"]?.string }
        }
        return Array(paragraphs.joined(separator: [""]))
    }

    @Test func `version 3 gets a document, whatever the template writes`() async throws {
        let standard = try Self.attempts(3)
        #expect(await standard.attempt() == "delivered")
        let text = Self.lines(Self.fields(standard)?["description"])
        #expect(text.first == "# Alerts Firing:" && text.contains("  - alertname = Disk"))

        let table = [
            (#""a\n\n \nb\r\nc\n""#, ["a", "", "b", "c"]), (#"'"a text of JSON"'"#, [#""a text of JSON""#]),
            ("'[1, 2]'", ["[1, 2]"]), (#"'{"error":"full"}'"#, [#"{"error":"full"}"#]),
            (
                #"'{"type":"doc","version":1,"content":[{"type":"paragraph","content":[{"text":"x"}]}]}'"#,
                ["x"]
            ),
        ]
        var faults: [String] = []
        for (description, expected) in table {
            let attempts = try Self.attempts(3, ", description: \(description)")
            let result = await attempts.attempt()
            let found = Self.lines(Self.fields(attempts)?["description"])
            if result != "delivered" || found != expected {
                faults.append("\(description): \(result) \(found)")
            }
        }
        #expect(faults == [])
    }

    @Test func `texts are cut to the limits of Jira before they are wrapped`() async throws {
        let long = String(repeating: "word ", count: 9_000)
        var faults: [String] = []
        for version in [2, 3] {
            for text in [long, #"{"type":"doc","version":1,"content":[{"text":"\#(long)"}]}"#] {
                let attempts = try Self.attempts(version, ", summary: '\(long)', description: '\(text)'")
                let result = await attempts.attempt()
                let description = Self.fields(attempts)?["description"]
                let found = description?.string ?? Self.lines(description).joined(separator: "\n")
                let summary = Self.fields(attempts)?["summary"]?.string?.unicodeScalars.count
                if result != "delivered" || summary != 255 || found.unicodeScalars.count > 32_767
                    || found.isEmpty
                {
                    faults.append("\(version): \(result) \(summary ?? 0) \(found.count)")
                }
            }
        }
        #expect(faults == [])
    }

    @Test func `a description that is too long as a document is shortened before it is sent`() async throws {
        let lines = String(repeating: #"line\n"#, count: 2_000)
        let attempts = try Self.attempts(3, #", priority: High, description: "\#(lines)""#)
        #expect(await attempts.attempt() == "delivered")
        #expect(attempts.sent.count == 2)
        #expect(Self.lines(Self.fields(attempts)?["description"]).count > 500)
    }

    @Test func `a refusal of the length costs only the description`() async throws {
        let attempts = try Self.attempts(3, ", priority: High, description: WORDY") { request in
            request.text.contains("WORDY")
                ? Attempts.response(400, #"{"errorMessages":["CONTENT_LIMIT_EXCEEDED"],"errors":{}}"#)
                : Attempts.response(200, "{}")
        }
        #expect(await attempts.attempt() == "delivered")
        #expect(Self.fields(attempts)?["priority"]?["name"]?.string == "High")
    }

    @Test func `a summary has one line, and labels have no blanks`() async throws {
        let attempts = try Self.attempts(2, #", summary: "a\n  b\r\n\nc ", labels: ["a b", " c "]"#)
        #expect(await attempts.attempt() == "delivered")
        let fields = Self.fields(attempts)
        let labels = (fields?["labels"]?.array ?? []).compactMap(\.string).filter { !$0.hasPrefix("ALERT") }
        #expect(fields?["summary"]?.string == "a b c" && labels == ["a_b", "c"])
    }

    @Test func `Jira Cloud gets its own search, also behind its common address`() async throws {
        let base = "https://api.atlassian.com/ex/jira/11223344-a1b2/rest/api"
        var found: [String] = []
        for address in [base + "/2", base + "/3", "https://Team.Atlassian.net:443/rest/api/2"] {
            let attempts = try Attempts("jira", "{api_url: '\(address)', project: P, issue_type: Bug}")
            _ = await attempts.attempt()
            found.append(attempts.sent.first?.url ?? "")
        }
        #expect(found[..<2] == [base + "/3/search/jql", base + "/3/search/jql"])
        #expect(found[2].hasSuffix("/rest/api/3/search/jql"))
    }

    /// A Jira that rejects these fields of new issues by name. If the list is empty, its error names no
    /// field.
    private static func rejecting(_ names: [String]) -> Attempts.Service {
        { request in
            guard request.url.hasSuffix("/issue") else { return StrictService.service(to: "jira")(request) }
            let fields = StrictService.json(request)["fields"]?.object ?? []
            let refused = fields.map { $0.0 }.filter { names.isEmpty ? $0 == "priority" : names.contains($0) }
            if refused.isEmpty { return Attempts.response(201, #"{"key":"P-1"}"#) }
            let errors =
                names.isEmpty ? "" : refused.map { "\"\($0)\":\"cannot be set\"" }.joined(separator: ",")
            return Attempts.response(400, "{\"errorMessages\":[],\"errors\":{\(errors)}}")
        }
    }

    @Test func `an issue is created without the fields that Jira refuses, if that is possible`() async throws
    {
        let alert = Attempts.alert(["alertname": "Disk", "severity": "critical"])
        let entry = ", labels: [a], fields: {customfield_1: x}"
        let all = ["customfield_1", "description", "issuetype", "labels", "priority", "project", "summary"]
        let table: [([String], [String]?)] = [
            ([], ["description", "issuetype", "labels", "project", "summary"]),
            (["priority"], all.filter { $0 != "priority" }),
            (["customfield_1", "description", "labels"], ["issuetype", "priority", "project", "summary"]),
            (["priority", "project"], nil),
        ]
        var faults: [String] = []
        for (refused, expected) in table {
            let attempts = try Self.attempts(2, entry, service: Self.rejecting(refused))
            let result = await attempts.attempt([alert])
            let sent = (Self.fields(attempts)?.object ?? []).map { $0.0 }
            let isRight = expected.map { result == "delivered" && sent == $0 } ?? result.hasPrefix("failed")
            if !isRight || expected != nil && attempts.lines.isEmpty {
                faults.append("\(refused): \(result) \(sent)")
            }
        }
        #expect(faults == [])
    }

    @Test(arguments: [
        (#"{id: "20417", size: 7}"#, #"{"id":"20417","size":7}"#), (#"{name: "1.10"}"#, #"{"name":"1.10"}"#),
        (#"{value: "true", child: {value: "[EU]"}}"#, #"{"child":{"value":"[EU]"},"value":"true"}"#),
        (#"[{id: "7"}, {ids: ["8"]}]"#, #"[{"id":"7"},{"ids":["8"]}]"#),
        (#"{id: '"15129"'}"#, #"{"id":"15129"}"#), (#"{size: "{{ len .Alerts }}"}"#, #"{"size":1}"#),
        (#""300""#, "300"), (#"["300"]"#, "[300]"), (#"'{"id": 8}'"#, #"{"id":8}"#),
    ])
    func `only a constant inside a field's map stays a string`(written: String, sent: String) async throws {
        let attempts = try Self.attempts(
            2, ", fields: {customfield_1: \(written)}", service: Self.rejecting([]))
        #expect(await attempts.attempt() == "delivered")
        #expect(try Self.fields(attempts)?["customfield_1"] == JSONValue(parsing: Array(sent.utf8)))
    }

    @Test func `if the old search is gone, the new one is used`() async throws {
        let attempts = try Self.attempts(2) { request in
            request.url.hasSuffix("/search")
                ? Attempts.response(410, "removed") : Attempts.response(200, #"{"issues":[],"key":"P-1"}"#)
        }
        #expect(await attempts.attempt() == "delivered")
        let paths = attempts.sent.map { $0.url.replacing("http://h/rest/api/", with: "") }
        #expect(paths == ["2/search", "3/search/jql", "2/issue"])
    }

    /// The requests after a search that does not find the new issue yet.
    /// - Parameter issue: Jira's response to a request for the issue itself.
    private static func steps(
        _ issue: Result<IncomingResponse, TransportFailure>, _ alert: NotifiedAlert
    ) async throws -> String {
        let attempts = try Self.attempts(2, ", resolve_transition: Close") { request in
            if request.url.hasSuffix("/search") { return Attempts.response(200, #"{"issues":[]}"#) }
            if request.url.hasSuffix("/transitions") {
                return Attempts.response(200, #"{"transitions":[{"id":"7","name":"Close"}]}"#)
            }
            return request.method == "GET" ? issue : Attempts.response(201, #"{"id":"1","key":"P-1"}"#)
        }
        _ = await attempts.attempt()
        let kept = attempts.kept ?? []
        let before = attempts.sent.count
        let result = await attempts.attempt([alert], kept: kept)
        let steps = attempts.sent.dropFirst(before).dropFirst().map { request in
            "\(request.method) \(request.url.split(separator: "/2/").last ?? "")"
        }
        return ([result] + steps).joined(separator: ", ")
    }

    @Test func `a search that does not find the new issue yet creates no second one`() async throws {
        func response(_ category: String) -> Result<IncomingResponse, TransportFailure> {
            Attempts.response(
                200, #"{"key":"P-1","fields":{"status":{"statusCategory":{"key":"\#(category)"}}}}"#)
        }
        let look = "GET issue/P-1?fields=status,resolution"
        let move = "GET issue/P-1/transitions, POST issue/P-1/transitions"
        #expect(try await Self.steps(response("new"), Attempts.firing) == "delivered, \(look), PUT issue/P-1")
        #expect(
            try await Self.steps(response("new"), Attempts.resolved)
                == "delivered, \(look), PUT issue/P-1, \(move)")
        #expect(
            try await Self.steps(Attempts.response(200), Attempts.firing)
                == "delivered, \(look), PUT issue/P-1")
        #expect(try await Self.steps(response("done"), Attempts.firing) == "delivered, \(look), POST issue")
        #expect(
            try await Self.steps(Attempts.response(404), Attempts.firing) == "delivered, \(look), POST issue")
        #expect(try await Self.steps(Attempts.response(404), Attempts.resolved) == "delivered, \(look)")
        #expect(
            try await Self.steps(Attempts.response(503), Attempts.firing)
                == "retry, serverError: failed to look up existing issues: unexpected status code 503, "
                + look
        )
    }
}
