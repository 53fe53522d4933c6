package import AMConfig
package import AMText

/// An entry of `slack_configs`: alerts are posted to a Slack channel, through an incoming webhook or by an
/// app with a token.
package struct SlackSection: Sendable {
    /// Whether to send a notification when alerts are resolved.
    package var sendResolved = false
    /// How the HTTP client connects and authenticates. Default: `http_config` of `global`.
    package var http: HTTPClientSettings?
    /// The URL of an incoming webhook. Default: `slack_api_url` of `global`.
    package var apiURL: WebURL?
    /// A file that contains the webhook URL. It is read at each attempt. Default: `slack_api_url_file` of
    /// `global`.
    package var apiURLFile = ""
    /// The bot token of a Slack app, instead of a webhook. Default: `slack_app_token` of `global`.
    package var appToken = Secret()
    /// A file that contains the bot token. It is read at each attempt. Default: `slack_app_token_file` of
    /// `global`.
    package var appTokenFile = ""
    /// The URL to which messages with a bot token are posted. Default: `slack_app_url` of `global`.
    package var appURL: WebURL?
    /// The channel or user. Default: the webhook's channel.
    package var channel = ""
    /// The name under which the message appears.
    package var username = ""
    /// The color of the attachment's border.
    package var color = ""
    /// The title of the attachment. At most 1,024 characters are sent.
    package var title = ""
    /// The URL that the title links to.
    package var titleLink = ""
    /// The text above the attachment.
    package var pretext = ""
    /// The text of the attachment.
    package var text = ""
    /// The text of the message itself, besides its attachment.
    package var messageText = ""
    /// [Block Kit](delivery.md#blocks-in-slack) blocks that replace the attachment: a list whose strings are
    /// templates, or one template that renders the list as JSON.
    var blocks = YAMLValue.null
    /// Fields of the attachment, shown as a table. Nil stands for a `null` in the YAML list, which is
    /// skipped.
    package var fields: [SlackFieldSection?] = []
    /// Whether fields without `short` are shown side by side.
    package var shortFields = false
    /// The footer of the attachment.
    package var footer = ""
    /// The plain text for clients that cannot show attachments.
    package var fallback = ""
    /// The identifier of the attachment, which Slack sends back with actions.
    package var callbackID = ""
    /// An emoji to use as the avatar.
    package var iconEmoji = ""
    /// The URL of the avatar.
    package var iconURL = ""
    /// The URL of an image in the attachment.
    package var imageURL = ""
    /// The URL of a thumbnail next to the text.
    package var thumbURL = ""
    /// Whether Slack turns names of channels and users into links.
    package var linksNames = false
    /// The fields in which Slack interprets its markup. Default: `fallback`, `pretext`, `text`.
    package var markdownIn: [String] = []
    /// Buttons below the attachment. Nil stands for a `null` in the YAML list, which is skipped.
    package var actions: [SlackActionSection?] = []
    /// Whether to update the group's message instead of posting a new one. Needs `app_token`, or an `api_url`
    /// that ends in `/chat.postMessage`.
    package var updatesMessage = false
    /// Whether later notifications of a group reply in the thread of its first message. Has the same
    /// requirements as `update_message`.
    package var postsToThread = false
    /// The time limit of one attempt. 0: what remains of `group_interval`.
    package var timeout = GoDuration.zero
    var button = AckButtonKeys()
    /// The app-level token for receiving [button](on-call-rules.md#buttons) presses. Required with
    /// `ack_button`. Default: `slack_socket_token` of `global`.
    package var socketToken = Secret()
    /// A file that contains the app-level token. It is read every 10 seconds. Default:
    /// `slack_socket_token_file` of `global`.
    package var socketTokenFile = ""

    private init() {}
}

extension SlackSection: IntegrationSection {
    package static let kind = "slack"
    package static let typeName = "config.SlackConfig"
    package static var nullError: String? { nil }
    package static var globalFields: [Field<GlobalSettings>] { Global.fields }

    private static var standard: SlackSection {
        var section = SlackSection()
        section.color = BuiltIn.call("slack.default.color")
        section.username = BuiltIn.call("slack.default.username")
        section.title = BuiltIn.call("slack.default.title")
        section.titleLink = BuiltIn.call("slack.default.titlelink")
        section.iconEmoji = BuiltIn.call("slack.default.iconemoji")
        section.iconURL = BuiltIn.call("slack.default.iconurl")
        section.pretext = BuiltIn.call("slack.default.pretext")
        section.text = BuiltIn.call("slack.default.text")
        section.fallback = BuiltIn.call("slack.default.fallback")
        section.callbackID = BuiltIn.call("slack.default.callbackid")
        section.footer = BuiltIn.call("slack.default.footer")
        return section
    }

    /// Source: config/notifiers.go SlackConfig.
    package static let section = Section(
        "config.plain", zero: SlackSection(), defaults: .standard,
        fields: access + texts + AckButtonKeys.fields.map { Field($0, in: \.button) } + socket
    ) { (slack, decoding) throws(ConfigError) in
        try slack.check()
        let isElsewhere = (slack.apiURL ?? slack.appURL).map { $0.text != updatableURL } ?? false
        for (key, isOn) in [
            ("update_message", slack.updatesMessage), ("post_updates_to_thread", slack.postsToThread),
        ] {
            decoding.recordCompatibility(key, rejection: isOn && isElsewhere ? rejection(of: key) : nil)
        }
    }

    private static let access: [Field<SlackSection>] = [
        Field("send_resolved", \.sendResolved, .bool, print: .always),
        Field("http_config", \.http, .optional(HTTPClientSettings.section.type)),
        Field("api_url", \.apiURL, .secretURL),
        Field("api_url_file", \.apiURLFile, .string),
        Field("app_token", \.appToken, .secret),
        Field("app_token_file", \.appTokenFile, .string),
        Field("app_url", \.appURL, .url),
    ]

    private static let texts: [Field<SlackSection>] = [
        Field("channel", \.channel, .template),
        Field("username", \.username, .template),
        Field("color", \.color, .template),
        Field("title", \.title, .template),
        Field("title_link", \.titleLink, .template),
        Field("pretext", \.pretext, .template),
        Field("text", \.text, .template),
        Field("message_text", \.messageText, .template),
        Field("blocks", \.blocks, .templateTree).own(),
        Field(
            "fields", \.fields,
            .list(.optional(SlackFieldSection.section.type), named: "[]*config.SlackField")),
        Field("short_fields", \.shortFields, .bool, print: .always),
        Field("footer", \.footer, .template),
        Field("fallback", \.fallback, .template),
        Field("callback_id", \.callbackID, .template),
        Field("icon_emoji", \.iconEmoji, .template),
        Field("icon_url", \.iconURL, .template),
        Field("image_url", \.imageURL, .template),
        Field("thumb_url", \.thumbURL, .template),
        Field("link_names", \.linksNames, .bool, print: .always),
        Field("mrkdwn_in", \.markdownIn, .list(.string)),
        Field(
            "actions", \.actions,
            .list(.optional(SlackActionSection.section.type), named: "[]*config.SlackAction")),
        Field("update_message", \.updatesMessage, .bool, print: .always).partlyOwn(),
        Field("post_updates_to_thread", \.postsToThread, .bool).partlyOwn(),
        Field("timeout", \.timeout, .goDuration, print: .always),
    ]

    private static let socket: [Field<SlackSection>] = [
        Field("socket_token", \.socketToken, .secret).own(),
        Field("socket_token_file", \.socketTokenFile, .string).own(),
    ]

    /// The only URL whose messages Alertmanager updates or replies to.
    private static let updatableURL = "https://slack.com/api/chat.postMessage"

    private static func rejection(of key: String) -> String {
        "\(key) can only be used with bot tokens. api_url must be set to \(updatableURL)"
    }

    var hasToken: Bool { !appToken.isEmpty || !appTokenFile.isEmpty }

    private var socketKey: SecretKey { SecretKey("socket_token", socketToken, file: socketTokenFile) }

    package var ackDuration: GoDuration? { button.ackDuration }
    package var isAckDurationDefault: Bool { button.isDefaultDuration }

    private func check() throws(ConfigError) {
        switch blocks {
        case .null, .text, .list: break
        default: throw ConfigError("blocks must be a list, or a quoted template that renders a JSON list")
        }
        try button.check()
        try socketKey.check()
        if socketKey.isSet, !button.isOn { throw ConfigError("socket_token needs ack_button: true") }
        try KeyConflict.unlessAtMostOne([apiURL != nil, !apiURLFile.isEmpty], "api_url & api_url_file")
        try KeyConflict.unlessAtMostOne(
            [!appToken.isEmpty, !appTokenFile.isEmpty], "app_token & app_token_file")
        try KeyConflict.unlessAtMostOne(
            [apiURL != nil || !apiURLFile.isEmpty, hasToken],
            "api_url/api_url_file & app_token/app_token_file")
    }

    /// Updates and replies need a message ID, which only Slack's Web API returns.
    private func checkReturnsMessages() throws(ConfigError) {
        if hasToken || apiURL.map({ SlackMethod.isPostMessage($0.text) }) == true { return }
        if postsToThread {
            throw ConfigError(
                "post_updates_to_thread needs app_token, or an api_url that ends in /chat.postMessage: "
                    + "an incoming webhook returns no message id to reply to")
        }
        if updatesMessage { throw ConfigError(Self.rejection(of: "update_message")) }
    }

    /// Rejects a `global` section that has both an app token and a webhook URL, unless that URL equals
    /// `slack_app_url`. A token with `slack_api_url_file` is rejected too, where Alertmanager crashes.
    /// Source: config.Config.UnmarshalYAML.
    package static func check(_ global: GlobalSettings) throws(ConfigError) {
        let url = global[Global.apiURL]
        guard Global.hasToken(global), url != nil || !global[Global.apiURLFile].isEmpty else { return }
        guard let url, url.text == global[Global.appURL]?.text else {
            let names = "slack_app_token/slack_app_token_file & slack_api_url/slack_api_url_file"
            throw ConfigError("at most one of \(names) must be configured")
        }
    }

    package mutating func inherit(from global: inout GlobalSettings) throws(ConfigError) {
        appURL = appURL ?? global[Global.appURL]
        guard let appURL else { throw ConfigError("no global Slack App URL set") }
        if button.isOn,
            !global.supply(
                &socketToken, file: &socketTokenFile, from: Global.socketToken, Global.socketTokenFile)
        {
            throw ConfigError("ack_button needs socket_token or socket_token_file, the app-level token")
        }
        // Inherit the token of `global` only if the entry has neither its own authorization nor `api_url`.
        let isTokenOffered = Global.hasToken(global) && http?.authorization == nil && apiURL == nil
        // As in Alertmanager, that token overrides `api_url_file`. But it cannot post without a channel.
        if isTokenOffered, apiURLFile.isEmpty || !channel.isEmpty {
            global.supply(&appToken, file: &appTokenFile, from: Global.appToken, Global.appTokenFile)
        }
        guard var http = HTTPClientSettings.inherited(http, from: global.http) else {
            // Alertmanager crashes if `http_config` of `global` is null, so this error message is our own.
            throw ConfigError("no global http_config set, which slack_configs needs")
        }
        if hasToken {
            if http.authorization != nil {
                throw ConfigError("http authorization can't be set when using Slack App tokens")
            }
            var bearer = AuthorizationSettings()
            bearer.type = "Bearer"
            bearer.credentials = appToken
            bearer.credentialsFile = appTokenFile
            http.authorization = bearer
            apiURL = appURL
        }
        self.http = http
        guard global.supply(&apiURL, file: &apiURLFile, from: Global.apiURL, Global.apiURLFile) else {
            throw ConfigError("no Slack API URL nor App token set either inline or in a file")
        }
        try checkReturnsMessages()
    }

    package func review() -> [ReviewFinding] {
        guard hasToken, !apiURLFile.isEmpty else { return [] }
        return [
            ReviewFinding(
                .note, "url-file-ignored", at: ConfigPath().key("api_url_file"),
                "api_url_file is ignored: the global Slack token posts to \(Quote.quote(channel))",
                suggestion: "To use the webhook, remove `channel`. To use the token, remove `api_url_file`.")
        ]
    }

    package mutating func resolvePaths(in directory: String) { http?.resolvePaths(in: directory) }

    package static let rings = false
    package static let defaultPause = GoDuration.zero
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
    /// Empty for Slack itself, whatever its subdomain. Otherwise the host of another chat server that accepts
    /// Slack's message format.
    package var server: String {
        apiURL.host == "slack.com" || apiURL.host.hasSuffix(".slack.com") ? "" : apiURL.host
    }

    package static let defaultTemplates = """
        {{ define "slack.default.title" }}\(StepTemplates.reason){{ template "__subject" . }}{{ end }}
        {{ define "slack.default.username" }}{{ template "__alertmanager" . }}{{ end }}
        {{ define "slack.default.titlelink" }}{{ template "__alertmanagerURL" . }}{{ end }}
        {{ define "slack.default.fallback" -}}
        {{ template "slack.default.title" . }} | {{ template "slack.default.titlelink" . }}
        {{- end }}
        {{ define "slack.default.color" }}{{ template "__color" . }}{{ end }}
        {{ define "slack.default.callbackid" }}{{ end }}
        {{ define "slack.default.pretext" }}{{ end }}
        {{ define "slack.default.iconemoji" }}{{ end }}
        {{ define "slack.default.iconurl" }}{{ end }}
        {{ define "slack.default.text" -}}
        {{ template "__short_text" . }}\(StepTemplates.linkInSlack)
        {{- end }}
        {{ define "slack.default.footer" }}{{ end }}
        """
}

/// The keys of `global` for Slack.
private enum Global {
    static let apiURL = GlobalKey("slack_api_url", .secretURL)
    static let apiURLFile = GlobalKey("slack_api_url_file", .string)
    static let appToken = GlobalKey("slack_app_token", .secret)
    static let appTokenFile = GlobalKey("slack_app_token_file", .string)
    static let appURL = GlobalKey(
        "slack_app_url", .url, default: WebURL(known: "https://slack.com/api/chat.postMessage"))
    static let socketToken = GlobalKey("slack_socket_token", .secret)
    static let socketTokenFile = GlobalKey("slack_socket_token_file", .string)

    static let fields = [
        Field(apiURL), Field(apiURLFile), Field(appToken), Field(appTokenFile), Field(appURL),
        Field(socketToken).own(), Field(socketTokenFile).own(),
    ]

    static func hasToken(_ global: GlobalSettings) -> Bool {
        !global[appToken].isEmpty || !global[appTokenFile].isEmpty
    }
}
