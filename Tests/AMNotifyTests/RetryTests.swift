import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Synchronization
import Testing

/// The rules of "Retries" in docs/reference/delivery.md.
@Suite struct RetryTests {
    private static let faults: [FailingServices.Fault] = [
        .slowFile, .transport(.connection), .transport(.timeout), .transport(.setup), .transport(.cancelled),
        .status(503), .status(429), .status(404), .rejection(503), .brokenBody, .smtp(451), .smtp(550),
    ]

    /// The integrations for which status 2xx is no success without the service's confirmation in the body.
    private static let needingConfirmation: Set = [
        "dingtalk", "feishu", "matrix", "ntfy", "rocketchat", "slack", "telegram", "twilio", "wechat",
        "wecom",
    ]

    /// The endings that the manual allows.
    private static func allowed(_ kind: String, _ fault: FailingServices.Fault, _ run: FailingServices.Run)
        -> [String]
    {
        if run.hasMailArrived { return ["delivered", "partial"] }
        let isCreation: Bool = run.ending.summary.contains(#"failed to POST request to "issue""#)
        switch (fault, kind) {
        // The error of a token request has no kind. The engine ignores the result of a cancelled attempt.
        case (.transport(.cancelled), "email") where run.steps.contains(.token): return ["failed", "retry"]
        case (.transport(.cancelled), _): return ["failed"]
        // A retry could create a second issue.
        case (.transport(.connection), "jira") where isCreation,
            (.transport(.timeout), "jira") where isCreation:
            return ["failed"]
        case (.brokenBody, _) where !needingConfirmation.contains(kind): return ["delivered", "retry"]
        case (.status(404), "telegram"), (.status(404), "wechat"): return ["retry"]
        // A failure of STS is no verdict on the notification.
        case (.status(404), "sns") where run.ending.summary.contains("STS"): return ["retry"]
        // The first request has created the alert.
        case (.status(404), "opsgenie") where run.steps.count { $0 == .request } > 1: return ["partial"]
        // If the stored issue is gone, a resolved notification has nothing to close.
        case (.status(404), "jira"): return ["failed", "delivered"]
        case (.status(404), _): return ["failed"]
        default: return ["retry"]
        }
    }

    @Test func `a temporary failure at any step of any integration is retried, and no other`() async throws {
        let entries = try SampleEntry.examplesWithFiles() + FailingServices.longerEntries()
        let findings = try await FailingServices.findings(in: entries, Self.faults) { flow, fault, run in
            let summary = run.ending.summary
            return Self.allowed(flow.entry.kind, fault, run).contains(where: summary.hasPrefix)
                ? nil : summary
        }
        for finding in findings { Issue.record("\(finding)") }
    }

    private static let mail = "from: c@x.test, html: '', smarthost: 'far:25', require_tls: false"
    private static let sns = "sigv4: {region: r, access_key: a, secret_key: s}"
    private static let failing = "'{{ .Missing }}'"

    /// Failures that are caused by the settings. Each row has the kind, its settings, whether the attempt is
    /// retried, and a part of the error. SNS and Telegram retry as in Alertmanager.
    private static let mistakes = [
        ("email", "\(mail), to: '{{ \"team:;\" }}'", false, "no address"),
        ("email", "\(mail), to: \(failing)", false, "execute 'to' template"),
        ("email", "\(mail), to: a@x.test, hello: \"a\\nb\"", true, "must not contain CR or LF"),
        (
            "email", "\(mail), to: a@x.test, auth_username: me, auth_password: p", true,
            "unencrypted connection"
        ),
        ("opsgenie", "api_key: k, responders: [{name: \(failing), type: team}]", false, "responders[0]"),
        ("sns", "\(sns), topic_arn: \(failing)", true, "execute 'topic_arn' template"),
        ("sns", "\(sns), topic_arn: t, api_url: '{{ \"http://a b\" }}'", true, "invalid character"),
        ("telegram", "bot_token: t, chat_id_file: /secret", true, "could not parse chat_id"),
    ]

    @Test(arguments: mistakes.indices) func `a mistake in the settings`(row: Int) async throws {
        let (kind, settings, isRetried, error) = Self.mistakes[row]
        let summary = try await FailingServices.Flow(SampleEntry(kind, "{\(settings)}")).run().ending.summary
        #expect(summary.hasPrefix(isRetried ? "retry" : "failed") && summary.contains(error), "\(summary)")
    }

    @Test(arguments: [
        ("jira", "api_url: 'http://far/', project: P, issue_type: T", "failed"),
        ("rocketchat", "api_url: 'http://far/', token: t, token_id: i", "retry"),
    ])
    func `a body that is JSON, but no object`(kind: String, settings: String, ending: String) async throws {
        let attempt = try await OneAttempt(kind, "{\(settings)}", service: OneAttempt.responding(200, "[]"))
        #expect(attempt.outcome.hasPrefix(ending) && attempt.outcome.contains("cannot unmarshal array"))
    }

    @Test(arguments: [("not base64!", "illegal base64 data"), ("V2hvPw==", "unexpected server challenge")])
    func `an SMTP challenge that is not understood is retried`(challenge: String, error: String) async throws
    {
        let rig = try MailRig("to: a@x.test, html: '', auth_username: me, auth_password: p")
        rig.change { $0.challenge = challenge }
        #expect(await rig.attempt() == "retry: *smtp.plainAuth auth: \(error)")
    }
}
