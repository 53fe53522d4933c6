import AMBytes
import AMConfig
import AMCore
import AMNotify
import AMText
import Synchronization

/// Integrations with any response of their services.
enum Services {
    private static let entries: [(kind: String, settings: String)] = [
        ("discord", "webhook_url: 'http://far/x'"),
        ("incidentio", "url: 'http://far/x', alert_source_token: t"),
        ("jira", "api_url: 'http://far/', project: P, issue_type: T"),
        ("mattermost", "webhook_url: 'http://far/hooks/x'"), ("msteams", "webhook_url: 'http://far/x'"),
        ("msteamsv2", "webhook_url: 'http://far/x'"), ("opsgenie", "api_url: 'http://far/', api_key: k"),
        ("pagerduty", "url: 'http://far/', routing_key: k"), ("pushover", "user_key: u, token: t"),
        ("rocketchat", "api_url: 'http://far/', channel: c, token_id: i, token: t"),
        ("slack", "api_url: 'http://far/x', channel: c"),
        (
            "slack",
            "api_url: 'https://slack.com/api/chat.postMessage', channel: c, update_message: true, "
                + "http_config: {authorization: {credentials: t}}"
        ),
        (
            "sns",
            "api_url: 'http://far/', topic_arn: 'arn:aws:sns:us-east-1:1:t', "
                + "sigv4: {region: us-east-1, access_key: AK, secret_key: SK}"
        ),
        ("telegram", "api_url: 'http://far', chat_id: 1, bot_token: b"),
        ("victorops", "api_url: 'http://far/', routing_key: r, api_key: k"),
        ("webex", "api_url: 'http://far/', room_id: r, http_config: {authorization: {credentials: t}}"),
        ("webhook", "url: 'http://far/x'"), ("wechat", "api_url: 'http://far/', corp_id: c, api_secret: s"),
        ("dingtalk", "webhook_url: 'http://far/x', secret: s"),
        ("feishu", "webhook_url: 'http://far/x', secret: s, mentions: ou_1"),
        ("wecom", "webhook_url: 'http://far/x'"), ("googlechat", "webhook_url: 'http://far/x'"),
        ("matrix", "homeserver_url: 'http://far', room_id: '!r:far', access_token: t"),
        ("ntfy", "server_url: 'http://far', topic: t"),
        ("webhook", "url: 'http://far/x', success_pattern: 'code.:0'"),
        (
            "twilio",
            "api_url: 'http://far', account_sid: AC1, auth_token: t, from: '+15550100', to: '+15550101'"
        ),
    ]

    private static let integrations: [(reference: IntegrationRef, integration: any Integration)] =
        entries.map { kind, settings in
            let text = "route: {receiver: r}\nreceivers: [{name: r, \(kind)_configs: [{\(settings)}]}]\n"
            let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
            let loader = ConfigurationLoader<any Integration>(catalogue: .known, environment: environment)
            let nothing = FileAccess(
                read: { (path) throws(FileAccess.Failure) in throw FileAccess.Failure("open \(path)") },
                glob: { (_) throws(FileAccess.Failure) in [] })
            guard let receiver = try? loader.load(Array(text.utf8), folder: "/").receivers[0],
                let ready = try? receiver.build(IntegrationResources(files: nothing)).first
            else { preconditionFailure("the entry of \(kind) in this file is valid") }
            return (ready.reference, ready.integration)
        }

    private static let statuses = [200, 201, 202, 204, 400, 401, 403, 404, 409, 413, 422, 429, 500, 503]

    /// - Parameter input: A byte for the integration, a byte for the status, a line for the value of some
    ///   headers, and the body of all responses.
    static func answer(_ input: [UInt8]) {
        guard input.count > 2 else { return }
        let (reference, integration) = integrations[Int(input[0]) % integrations.count]
        let lines = input[2...].split(separator: 0x0A, maxSplits: 1, omittingEmptySubsequences: false)
        var headers = HTTPFields([.init("Content-Type", "application/json")])
        for name in ["Retry-After", "X-RateLimit-Reset-After"] {
            headers.add(name, String(decoding: lines[0], as: UTF8.self))
        }
        let answer = IncomingResponse(
            status: statuses[Int(input[1]) % statuses.count], headers: headers,
            body: lines.count > 1 ? Array(lines[1]) : [])
        let now = Timestamp(seconds: 1_795_248_000)
        let out = IntegrationContext(
            http: { _ in .success(answer) }, readFile: { _ in .failure(TextFailure("no file")) },
            externalURL: "http://am", userAgent: "AM/1", millisecondsLeft: { _ in 9_000 },
            machine: IntegrationContext.Machine(
                now: { now }, variable: { _ in nil }, randomSource: { 1500 }, pause: { _ in }))
        let ending = Mutex<DeliveryAttempt.Ending?>(nil)
        let notification = TestAlert(
            labels: [], annotations: [], isResolved: input[0] >= 0x80, source: "", at: now
        )
        .notification(
            to: Receiver(name: "r", integrations: [reference]), reference, number: 1,
            until: SteadyTime(nanoseconds: 10_000_000_000))
        // The attempt never suspends, so it is complete when this returns.
        Task.immediate {
            let made = await DeliveryAttempt.make(notification, by: integration, over: out)
            ending.withLock { $0 = made }
        }
        guard let made = ending.withLock({ $0 }) else { return must(false, "an attempt ends") }
        must(
            made.retryAfter <= DeliveryAttempt.maxPause && made.retryAfter >= .zero,
            "the pause before a retry is limited")
    }
}
