package import AMConfig

extension IntegrationCatalogue where Integration == any AMNotify.Integration {
    /// All kinds of integrations. To add one, create a directory beside this file and append a line to this
    /// list.
    /// Source: config.Config.UnmarshalYAML, config.Receiver, config/receiver BuildReceiverIntegrations.
    package static let known = IntegrationCatalogue(
        [
            IntegrationKind(WebhookSection.self, Webhook.init),
            IntegrationKind(EmailSection.self, Email.init),
            IntegrationKind(SlackSection.self, Slack.init),
            IntegrationKind(PushoverSection.self, Pushover.init),
            IntegrationKind(PagerDutySection.self, PagerDuty.init),
            IntegrationKind(IncidentioSection.self, Incidentio.init),
            IntegrationKind(OpsGenieSection.self, OpsGenie.init),
            IntegrationKind(WeChatSection.self, WeChat.init),
            IntegrationKind(VictorOpsSection.self, VictorOps.init),
            IntegrationKind(SNSSection.self, SNS.init),
            IntegrationKind(TelegramSection.self, Telegram.init),
            IntegrationKind(DiscordSection.self, Discord.init),
            IntegrationKind(WebexSection.self, Webex.init),
            IntegrationKind(MSTeamsSection.self, MSTeams.init),
            IntegrationKind(MSTeamsV2Section.self, MSTeamsV2.init),
            IntegrationKind(JiraSection.self, Jira.init),
            IntegrationKind(RocketchatSection.self, Rocketchat.init),
            IntegrationKind(MattermostSection.self, Mattermost.init),
            IntegrationKind(DingTalkSection.self, DingTalk.init),
            IntegrationKind(FeishuSection.self, Feishu.init),
            IntegrationKind(WeComSection.self, WeCom.init),
            IntegrationKind(GoogleChatSection.self, GoogleChat.init),
            IntegrationKind(MatrixSection.self, Matrix.init),
            IntegrationKind(NtfySection.self, Ntfy.init),
            IntegrationKind(TwilioSection.self, Twilio.init),
        ],
        printing: [
            "discord", "email", "incidentio", "pagerduty", "slack", "webhook", "opsgenie", "wechat",
            "pushover",
        ],
        building: [
            "webhook", "email", "pagerduty", "opsgenie", "wechat", "slack", "victorops", "pushover", "sns",
            "telegram", "discord", "webex", "msteams", "msteamsv2", "jira", "incidentio",
        ],
        global: ["jira"])
}
