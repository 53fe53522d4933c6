import AMCore
import AMMessages
import AMNotify
import Testing

/// How rejections by PagerDuty are reported, and which of them are retried.
@Suite struct PagerDutyTests {
    private static let second = "{routing_key: k, url: 'https://h/v2'}"
    private static let first = "{service_key: k}"

    @Test func `each version retries its own refusals`() async throws {
        let table: [(String, Int, String, String)] = [
            (Self.second, 202, "", "delivered"),
            (Self.second, 429, "x", "retry, rateLimited: unexpected status code 429"),
            (Self.second, 403, "x", "failed, authError: unexpected status code 403"),
            (Self.second, 500, "x", "retry, serverError: unexpected status code 500"),
            (Self.second, 400, "x", "failed, clientError: unexpected status code 400"),
            (Self.second, 400, "{}", "failed, clientError: unexpected status code 400: : "),
            (
                Self.second, 400, "{\"message\":\"m\",\"errors\":[\"a\",\"b\"]}",
                "failed, clientError: unexpected status code 400: m: a,b"
            ),
            (Self.first, 429, "x", "retry, rateLimited: unexpected status code 429"),
            (Self.first, 403, "x", "retry, rateLimited: unexpected status code 403"),
            (Self.first, 500, "x", "retry, serverError: unexpected status code 500"),
        ]
        var faults: [String] = []
        for (entry, status, body, expected) in table {
            let attempts = try Attempts("pagerduty", entry) { _ in Attempts.response(status, body) }
            let result = await attempts.attempt()
            if result != expected { faults.append("\(status) \(body): \(result)") }
        }
        #expect(faults == [])
    }

    @Test func `a key whose template fails and a timeout have their own reasons`() async throws {
        let template = try Attempts("pagerduty", "{routing_key: '{{ .Nope }}'}")
        #expect(await template.attempt().hasPrefix("failed, templateError:"))
        let slow = try Attempts("pagerduty", "{routing_key: k, timeout: 1s}") { _ in
            .failure(TransportFailure(.timeout, "too late"))
        }
        #expect(await slow.attempt().hasPrefix("retry, contextDeadlineExceeded:"))
    }

    @Test func `an event is small enough, whichever of its texts is long`() async throws {
        let long = #"'{{ printf "%900000d" 1 }}'"#
        var faults: [String] = []
        for field in ["class: ?", "client: ?", "details: {a: ?}", "links: [{href: ?}]", "source: ?"] {
            let entry = "{routing_key: k, url: 'http://h/', \(field.replacing("?", with: long))}"
            let attempts = try Attempts(
                "pagerduty", entry, service: StrictService.service(to: "pagerduty"))
            let result = await attempts.attempt()
            if result != "delivered" { faults.append("\(field): \(result)") }
        }
        #expect(faults == [])
    }

    @Test func `a transport failure shows the URL, which is no secret`()
        async throws
    {
        let cause = "dial tcp 127.0.0.1:1: connect: connection refused"
        let url = "https://events.pagerduty.com/generic/2010-04-15/create_event.json"
        let table = [
            (
                Self.second,
                "retry, requestError: failed to post message to PagerDuty: Post \"https://h/v2\": \(cause)"
            ),
            (
                Self.first,
                "retry, requestError: failed to post message to PagerDuty v1: Post \"\(url)\": \(cause)"
            ),
            (
                "{service_key_file: /k}",
                "failed, fileReadError: failed to read service key from file: open /k: no such file or directory"
            ),
            (
                "{routing_key_file: /k}",
                "failed, fileReadError: failed to read routing key from file: open /k: no such file or directory"
            ),
            ("{service_key: '{{ \"\" }}'}", "failed, configError: service key cannot be empty"),
        ]
        var faults: [String] = []
        for (entry, expected) in table {
            let result = await (try Attempts("pagerduty", entry, service: Attempts.refuses)).attempt()
            if result != expected { faults.append(result) }
        }
        #expect(faults == [])
    }

    @Test func `a large event loses its details, and the log says how large it was`() async throws {
        let attempts = try Attempts(
            "pagerduty",
            "{service_key: k, details: {x: '\(String(repeating: "y", count: 600_000))'}, client: ''}"
        )
        let result = await attempts.attempt()
        let isSmall = (attempts.sent.first?.body.count ?? 0) < 1000
        let line = attempts.lines.first?.message ?? ""
        #expect(
            result == "delivered" && isSmall
                && line.hasPrefix("Truncated Details because message of size 600KB"))
    }
}
