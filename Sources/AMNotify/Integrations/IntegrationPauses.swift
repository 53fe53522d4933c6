import AMConfig
import AMText

// Services limit how often a bot or an account may post. So integrations of one kind with the same
// `destination` share the minimum interval between messages (the `pause` setting), for which some kinds have
// a default. If the destination is read from a file, the file's path identifies it.

extension DingTalkSection {
    static let defaultPause = GoDuration.milliseconds(3_200)
    var destination: String? { robot.address.written }
}

extension FeishuSection {
    static let defaultPause = GoDuration.milliseconds(700)
    var destination: String? { robot.address.written }
}

extension WeComSection {
    static let defaultPause = GoDuration.milliseconds(3_200)
    var destination: String? { robot.address.written }
}

extension GoogleChatSection {
    static let defaultPause = GoDuration.milliseconds(1_200)
    var destination: String? { robot.address.written }
}

extension MatrixSection {
    static let defaultPause = GoDuration.milliseconds(1_000)
    var destination: String? { accessTokenFile.isEmpty ? accessToken.revealed : accessTokenFile }
}

extension NtfySection {
    static let defaultPause = GoDuration.milliseconds(1_000)
    var destination: String? { serverURL?.text }
    /// Queued messages with a higher value are sent first. Firing alerts have ntfy priority 4 by default, so
    /// 4 is subtracted to make the default 0.
    var queuePriority: Int { Ntfy.priority(named: priority.trimmingWhiteSpace()).map { $0 - 4 } ?? 0 }
}

extension PushoverSection {
    package var destination: String? { userKeyFile.isEmpty ? userKey.revealed : userKeyFile }
    /// Queued messages with a higher value are sent first. Firing alerts have Pushover priority 2 by default,
    /// so 2 is subtracted to make the default 0.
    package var queuePriority: Int {
        Int(priority.trimmingWhiteSpace()).flatMap { (-2...2).contains($0) ? $0 - 2 : nil } ?? 0
    }
}

extension TwilioSection {
    /// A call rings for a minute, and listening to it takes more time. SMS are spaced out only so that an
    /// alert storm produces few of them.
    var defaultPause: GoDuration { isCall ? .minutes(2) : .seconds(15) }
    /// Identifies the account and the sending number. Queued notifications are combined into one message only
    /// if they have the same sender. A second account may be the fallback for the first, so its messages must
    /// be sent separately.
    var sender: String? {
        [apiURL?.text ?? "", accountSID, apiKeySID, authToken.revealed, authTokenFile, from].joined(
            separator: "\n")
    }
    /// Calls and SMS to one number have separate queues, so that an SMS does not wait for a call.
    var destination: String? { (isCall ? "call " : "text ") + to }
}

extension WebhookSection {
    package var destination: String? { urlFile.isEmpty ? url.revealed : urlFile }
}

extension SlackSection {
    /// A webhook has its own URL. All tokens use the same URL, and Slack limits them for each channel. A
    /// token may also be given in `http_config`.
    package var destination: String? {
        let url: String? = SecretAddress(apiURL, file: apiURLFile).written
        let token = http?.authorization
        let isWebAPI = apiURL.map { SlackMethod.isPostMessage($0.text) } ?? (token != nil)
        guard hasToken || isWebAPI else { return url }
        let parts: [String?] = [url, token?.credentials.revealed, token?.credentialsFile, channel]
        return parts.map { $0 ?? "" }.joined(separator: "\n")
    }
}

extension DiscordSection {
    package var destination: String? { SecretAddress(webhookURL, file: webhookURLFile).written }
}

extension MattermostSection {
    package var destination: String? { SecretAddress(webhookURL, file: webhookURLFile).written }
}

extension MSTeamsSection {
    package var destination: String? { SecretAddress(webhookURL, file: webhookURLFile).written }
}

extension MSTeamsV2Section {
    package var destination: String? { SecretAddress(webhookURL, file: webhookURLFile).written }
}
