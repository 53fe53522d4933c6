import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// Messages to Microsoft Teams, which accepts about 24 KB, and reports a rejection in a response with status 200.
@Suite struct TeamsCardTests {
    private static let kinds = ["msteams", "msteamsv2"]

    private static func pods(_ count: Int, annotation: String = "is not ready") -> [NotifiedAlert] {
        (0..<count).map { number in
            Attempts.alert(
                ["alertname": "PodDown", "namespace": "shop", "pod": "frontend-\(number)"],
                annotations: ["summary": "frontend-\(number) \(annotation)"], isResolved: number % 4 == 3)
        }
    }

    /// What is sent, as one text without JSON's quoting.
    private static func text(_ attempts: Attempts) -> String {
        guard let request = attempts.sent.last else { return "" }
        let json = StrictService.json(request)
        let card = json["attachments"]?[0]?["content"]?["body"]?[1]?["text"]?.string
        return json["text"]?.string ?? card ?? ""
    }

    @Test func `a card lists as many alerts as Teams accepts, and counts them all`()
        async throws
    {
        var faults: [String] = []
        for kind in Self.kinds {
            for count in [1, 50, 400, 3_000] {
                let attempts = try Attempts(
                    kind, "{webhook_url: 'http://h/'}", service: StrictService.service(to: kind))
                let result = await attempts.attempt(Self.pods(count))
                let text = Self.text(attempts)
                let listed = text.split(separator: "pod = ").count - 1
                let left = count - listed
                let remark = "… Truncated. \(count - count / 4) firing, \(count / 4) resolved."
                let size = attempts.sent.last?.body.count ?? 0
                let isUsed = size <= 24_000 && (left == 0 || size > 22_000)
                if result != "delivered" || text.contains(remark) != (left > 0) || !isUsed {
                    faults.append("\(kind) \(count): \(result), \(listed) listed, \(text.suffix(50))")
                }
            }
        }
        #expect(faults == [])
    }

    @Test func `one alert that is too large is cut, and so is a text that lists none`() async throws {
        var faults: [String] = []
        let long = String(repeating: "ü<", count: 40_000)
        for kind in Self.kinds {
            for entry in ["", ", text: '{{ .CommonAnnotations.summary }}'", ", title: '\(long)'"] {
                let attempts = try Attempts(
                    kind, "{webhook_url: 'http://h/'\(entry)}", service: StrictService.service(to: kind))
                let result = await attempts.attempt(Self.pods(1, annotation: long))
                let size = attempts.sent.last?.body.count ?? 0
                if result != "delivered" || size < 20_000 {
                    faults.append("\(kind) \(entry.prefix(20)): \(result) \(size)")
                }
            }
        }
        #expect(faults == [])
    }

    @Test func `a response of 200 that reports a refusal by Teams is a failure`() async throws {
        let rejection =
            "Webhook message delivery failed with error: Microsoft Teams endpoint returned HTTP error "
        let shown = "error response from Microsoft Teams: "
        let table = [
            ("1", "delivered"), ("", "delivered"), (#"{"error":null}"#, "delivered"),
            (
                rejection + "429 with ContextId x.",
                "retry, rateLimited: \(shown)\(rejection)429 with ContextId x."
            ),
            (rejection + "502 with x", "retry, serverError: \(shown)\(rejection)502 with x"),
            (rejection + "403 with x", "failed, authError: \(shown)\(rejection)403 with x"),
            ("Something failed\n", "retry, other: \(shown)Something failed"),
        ]
        var faults: [String] = []
        for (body, expected) in table {
            for kind in Self.kinds {
                let attempts = try Attempts(kind, "{webhook_url: 'http://h/'}") { _ in
                    Attempts.response(200, body)
                }
                let result = await attempts.attempt()
                if result != expected { faults.append("\(kind) \(body): \(result)") }
            }
        }
        #expect(faults == [])
    }
}
