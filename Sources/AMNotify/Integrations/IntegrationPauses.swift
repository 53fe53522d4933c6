import AMConfig
import AMText

// The destinations by which entries share a pause, and the pause of each kind that has one by default. A file
// stands for what it contains.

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
    /// Counted from that of firing alerts without the key.
    var queuePriority: Int { Ntfy.priority(named: priority.trimmingWhiteSpace()).map { $0 - 4 } ?? 0 }
}

extension PushoverSection {
    package var destination: String? { userKeyFile.isEmpty ? userKey.revealed : userKeyFile }
    /// Counted from that of firing alerts without the key.
    package var queuePriority: Int {
        Int(priority.trimmingWhiteSpace()).flatMap { (-2...2).contains($0) ? $0 - 2 : nil } ?? 0
    }
}

extension TwilioSection {
    /// A call rings for a minute, and then takes its time to be heard. Text messages only wait for each other so
    /// that a storm makes few of them.
    var defaultPause: GoDuration { isCall ? .minutes(2) : .seconds(15) }
    /// An entry with another account or sender may be there in case this one fails.
    var sender: String? {
        [apiURL?.text ?? "", accountSID, apiKeySID, authToken.revealed, authTokenFile, from].joined(
            separator: "\n")
    }
    /// A text message does not wait for a call to the same telephone.
    var destination: String? { (isCall ? "call " : "text ") + to }
}

extension WebhookSection {
    package var destination: String? { urlFile.isEmpty ? url.revealed : urlFile }
}

extension SlackSection {
    package var destination: String? { SecretAddress(apiURL, file: apiURLFile).written }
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
