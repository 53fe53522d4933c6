import AMCore
import AMMessages
import AMText
import Synchronization
import Testing

@testable import AMNotify

/// One attempt, and the pause that a service asks for.
@Suite struct DeliveryAttemptTests {
    /// An integration that sends a request to each address in turn, and fails unless the last response is
    /// 200.
    private struct Steps: Integration {
        var addresses: [String]

        func deliver(
            _ notification: Notification, over context: IntegrationContext
        ) async throws(DeliveryFailure) -> Receipt {
            var last = 200
            for address in addresses {
                switch await context.http(OutgoingRequest(method: "POST", url: address)) {
                case .success(let response): last = response.status
                case .failure(let failure): throw DeliveryFailure(failure.text, mayRetry: false)
                }
            }
            if last != 200 { throw DeliveryFailure("status \(last)", mayRetry: last / 100 == 5) }
            return Receipt()
        }
    }

    /// 2027-01-15 08:00:00 UTC.
    private static let now = Timestamp(seconds: 1_800_000_000)

    /// How attempts end. The result is `delivered`, `retry` or `failed`; then the pause, if the service asks
    /// for one.
    /// - Parameter responses: The responses by URL. A nil response means that the connection fails.
    private static func ending(
        _ addresses: [String], _ responses: [String: IncomingResponse?]
    ) async -> String {
        var context = IntegrationContext(
            http: { request in
                if let response = responses[request.url] ?? nil { return .success(response) }
                return .failure(TransportFailure(.connection, "refused"))
            },
            readFile: { _ in .success([]) }, externalURL: "", userAgent: "", millisecondsLeft: { _ in 1_000 })
        context.machine.now = { Self.now }
        let notification = Notification(
            id: DeliveryID(number: 1), generation: 0, receiver: "r", receiverLabels: [:],
            integration: IntegrationRef(kind: "steps", index: 0, sendResolved: true), groupKey: "{}:{}",
            groupLabels: [:], routeLabels: [:], alerts: [], reason: .firstNotification, flushedAt: Self.now,
            deadline: SteadyTime(nanoseconds: 1), attempt: 1, repeatInterval: .hours(4), receiverValues: [])
        let ending = await DeliveryAttempt.make(notification, by: Steps(addresses: addresses), over: context)
        var text =
            switch ending.result {
            case .delivered: "delivered"
            case .failed(_, let retry, _): retry ? "retry" : "failed"
            }
        if ending.retryAfter != .zero { text += " after \(ending.retryAfter)" }
        return text
    }

    private static func response(_ status: Int, _ retryAfter: String? = nil) -> IncomingResponse {
        var headers = HTTPFields()
        if let retryAfter { headers.add("retry-after", retryAfter) }
        return IncomingResponse(status: status, headers: headers)
    }

    /// The differences from a table whose rows are status, header and ending.
    private static func faults(_ table: [(Int, String?, String)]) async -> [String] {
        var faults: [String] = []
        for (status, header, expected) in table {
            let found = await ending(["a"], ["a": response(status, header)])
            if found != expected { faults.append("\(status) \(header ?? "-"): \(found), not \(expected)") }
        }
        return faults
    }

    @Test func `the pause in Discord's own header wins over Retry-After`() async {
        var response = Self.response(429, "64000")
        response.headers.add("x-ratelimit-reset-after", "1.5")
        #expect(await Self.ending(["a"], ["a": response]) == "retry after 1.5s")
    }

    @Test func `a status of 429 is retried, whatever the integration makes of it`() async {
        let faults = await Self.faults([
            (200, nil, "delivered"), (429, nil, "retry"), (429, "0", "retry"), (400, nil, "failed"),
            (404, "5", "failed"), (403, "5", "failed"), (301, "5", "failed"), (500, nil, "retry"),
            (500, "5", "retry"), (502, "5", "retry"), (503, nil, "retry"), (503, "5", "retry after 5s"),
            (200, "5", "delivered"), (430, "5", "failed"), (428, "5", "failed"),
        ])
        #expect(faults == [])
    }

    @Test func `the pause is the one that the service asks for`() async {
        let faults = await Self.faults([
            (429, "7", "retry after 7s"), (429, " 120\t", "retry after 2m0s"),
            (429, "007", "retry after 7s"), (429, "3600", "retry after 1h0m0s"),
            // Longer than the longest pause.
            (429, "3601", "retry after 1h0m0s"), (429, "999999999", "retry after 1h0m0s"),
            (429, "99999999999999999999999999", "retry after 1h0m0s"),
            // Dates.
            (429, "Fri, 15 Jan 2027 08:00:30 GMT", "retry after 30s"),
            (503, "Fri, 15 Jan 2027 08:30:00 GMT", "retry after 30m0s"),
            (429, "Fri, 15 Jan 2027 07:59:30 GMT", "retry"),
            (429, "Fri, 15 Jan 2027 08:00:00 GMT", "retry"),
            (429, "Sat, 16 Jan 2027 08:00:00 GMT", "retry after 1h0m0s"),
            (429, "Fri, 31 Dec 9999 23:59:59 GMT", "retry after 1h0m0s"),
            (429, "Sat, 01 Jan 0000 00:00:00 GMT", "retry"),
            // Values that cannot be read.
            (429, "", "retry"), (429, "  ", "retry"), (429, "-7", "retry"), (429, "+7", "retry"),
            (429, "1.5", "retry"), (429, "7s", "retry"), (429, "soon", "retry"), (429, "7, 8", "retry"),
            (429, "\u{0667}", "retry"), (429, "Fri, 15 Jan 2027 08:00:30", "retry"),
            (429, "Fri, 45 Jan 2027 08:00:30 GMT", "retry"), (429, "2027-01-15T08:00:30Z", "retry"),
        ])
        #expect(faults == [])
    }

    @Test func `the last response of an attempt decides`() async {
        let responses: [String: IncomingResponse?] = [
            "ok": Self.response(200), "busy": Self.response(429, "9"), "bad": Self.response(400),
            "down": Self.response(503, "4"), "none": nil,
        ]
        let table: [([String], String)] = [
            (["ok", "busy"], "retry after 9s"), (["busy", "ok"], "delivered"), (["busy", "bad"], "failed"),
            (["bad", "busy"], "retry after 9s"), (["busy", "down"], "retry after 4s"),
            (["busy", "none"], "failed"), (["none"], "failed"), ([], "delivered"),
        ]
        var faults: [String] = []
        for (addresses, expected) in table {
            let found = await Self.ending(addresses, responses)
            if found != expected { faults.append("\(addresses): \(found), not \(expected)") }
        }
        #expect(faults == [])
    }

    @Test func `cases that Alertmanager gives up are retried`() async throws {
        var faults: [String] = []
        for name in ReplayCase.retriedAfter429.sorted() {
            var replay = try ReplayCase(name + ".json")
            // A case ends after 1.5 seconds, and Discord's retry comes after two.
            try await replay.play(thenWaiting: .seconds(1))
            let sent = replay.network.sent.map(\.body)
            let captured = replay.json["requests"]?.array?.count ?? 0
            let isSame = Set(sent.dropFirst(captured)).isSubset(of: sent.prefix(captured))
            if captured == 0 || sent.count <= captured || !isSame { faults.append("\(name): \(sent)") }
        }
        #expect(faults == [])
    }
}
