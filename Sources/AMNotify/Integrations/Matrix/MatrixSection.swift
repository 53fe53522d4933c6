import AMConfig
import AMText

/// An entry of `matrix_configs`: alerts are posted to a room of Matrix.
struct MatrixSection: ChatSection {
    var chat = ChatKeys()
    /// The URL of the homeserver's client API. Required.
    var homeserverURL: WebURL?
    /// The ID of the room, which begins with `!`. The user must have joined it. Required.
    var roomID = ""
    /// The access token of the user who posts. Required, unless `access_token_file` is set.
    var accessToken = Secret()
    /// A file that contains the access token. It is read at each attempt.
    var accessTokenFile = ""
    /// The HTML that clients show instead of the title and message. It is left out if the request would be
    /// too large.
    var html = ""
    /// Whom to [mention](delivery.md#mentions), separated by commas: `@user:server` or `all`.
    var mentions = ""

    static let kind = "matrix"

    private static var standard: MatrixSection {
        var section = MatrixSection()
        section.chat.title = BuiltIn.call("matrix.default.title")
        section.chat.message = BuiltIn.call("matrix.default.message")
        return section
    }

    static let section = Section<MatrixSection>(
        "matrix.plain", zero: MatrixSection(), defaults: .standard,
        fields: ChatKeys.fields.map { Field<MatrixSection>($0, in: \.chat) }
            + ownFields
    ) { (entry, _) throws(ConfigError) in
        if entry.homeserverURL == nil { throw ConfigError("homeserver_url must be configured") }
        guard entry.roomID.hasPrefix("!") else {
            throw ConfigError(
                "room_id must be the id of a room, in quotes and with ! at its start; an alias does not work")
        }
        try entry.token.check(isRequired: true)
        if let http = entry.chat.http,
            http.authorization != nil || http.basicAuth != nil || http.oauth2 != nil
        {
            throw ConfigError("http_config must not have credentials: use access_token")
        }
    }

    private static let ownFields: [Field<MatrixSection>] = [
        Field("homeserver_url", \.homeserverURL, .url),
        Field("room_id", \.roomID, .string),
        Field("access_token", \.accessToken, .secret),
        Field("access_token_file", \.accessTokenFile, .string),
        Field("html", \.html, .htmlTemplate),
        Field("mentions", \.mentions, .template),
    ]

    var token: SecretKey { SecretKey("access_token", accessToken, file: accessTokenFile) }

    static let rings = false
    static let defaultPause = GoDuration.milliseconds(1_000)
    var destination: String? { accessTokenFile.isEmpty ? accessToken.revealed : accessTokenFile }
    var server: String { homeserverURL.host }

    static let defaultTemplates = """
        {{ define "matrix.default.title" }}{{ template "__subject_brief" . }}{{ end }}
        {{ define "matrix.default.message" }}{{ template "__alerts_brief" . }}{{ end }}
        """
}
