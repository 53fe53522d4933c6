import AMConfig
import AMModel
import AMText

/// An entry of `twilio_configs`: alerts become SMS or calls to one telephone.
struct TwilioSection: Sendable {
    /// Whether to send a notification when alerts are resolved. Default: `true`, and `false` for calls.
    var wantsResolved: Bool?
    /// How the HTTP client connects. Its authentication is not used. Default: `http_config` of `global`.
    var http: HTTPClientSettings?
    /// The URL of Twilio's API. Default: `twilio_api_url` of `global`, or else `https://api.twilio.com`.
    var apiURL: WebURL?
    /// The SID of the account, which begins with `AC`. Default: `twilio_account_sid` of `global`.
    var accountSID = ""
    /// The SID of an API key. If it is set, the server authenticates with this key instead of the account's
    /// token. The key's secret goes in `auth_token`.
    var apiKeySID = ""
    /// The account's token, or the secret of the API key. Default: `twilio_auth_token` of `global`.
    var authToken = Secret()
    /// A file that contains the token. It is read at each attempt. Default: `twilio_auth_token_file` of
    /// `global`.
    var authTokenFile = ""
    /// A number of the account, such as `+12125550100`. SMS may also come from a short code, or from a name
    /// of at most 11 characters. Default: `twilio_from` of `global`.
    var from = ""
    /// The recipient's phone number, such as `+12125550101`. Required.
    var to = ""
    /// Whether to call instead of sending an SMS.
    var isCall = false
    /// The text of the SMS or the call. Default: the template `twilio.default.message`, and for calls
    /// `twilio.default.call`.
    var message = ""
    /// The language of a call, such as `en-GB`. Default: the account's language.
    var language = ""
    /// The voice of a call, such as `Polly.Amy`. Default: the account's voice.
    var voice = ""
    var button = AckButtonKeys()
}

extension TwilioSection: IntegrationSection {
    static let kind = "twilio"
    static let typeName = "twilio.Config"
    static let isOwn = true
    static var globalFields: [Field<GlobalSettings>] { Global.fields }

    /// The maximum size of `language` and `voice`, in bytes, so that they leave space for the message.
    private static let maxNameLength = 100

    static let section = Section<TwilioSection>(
        "twilio.plain", zero: TwilioSection(), defaults: TwilioSection(),
        fields: ownFields + AckButtonKeys.fields.map { Field<TwilioSection>($0, in: \.button) }
    ) { (entry, _) throws(ConfigError) in
        try entry.check()
    }

    private static let ownFields: [Field<TwilioSection>] = [
        Field("send_resolved", \.wantsResolved, .optional(.bool)),
        Field("http_config", \.http, .optional(HTTPClientSettings.section.type)),
        Field("api_url", \.apiURL, .url),
        Field("account_sid", \.accountSID, .string),
        Field("api_key_sid", \.apiKeySID, .string),
        Field("auth_token", \.authToken, .secret),
        Field("auth_token_file", \.authTokenFile, .string),
        Field("from", \.from, .string.hidingNumbers),
        Field("to", \.to, .string.hidingNumbers),
        Field("call", \.isCall, .bool),
        Field("message", \.message, .template),
        Field("language", \.language, .string),
        Field("voice", \.voice, .string),
    ]

    var sendResolved: Bool { wantsResolved ?? !isCall }
    var ackDuration: GoDuration? { button.ackDuration }
    var isAckDurationDefault: Bool { button.isDefaultDuration }
    var medium: String { isCall ? IntegrationRef.callMedium : "text message" }
    var token: SecretKey { SecretKey("auth_token", authToken, file: authTokenFile) }

    private func check() throws(ConfigError) {
        try token.check()
        try button.check()
        try Self.check(number: to, "to")
        if button.isOn, !isCall {
            throw ConfigError("ack_button needs call: true; a text message has a link instead")
        }
        for (key, value) in [("language", language), ("voice", voice)] where !value.isEmpty {
            guard isCall else { throw ConfigError("\(key) needs call: true") }
            guard value.utf8.count <= Self.maxNameLength else {
                throw ConfigError("\(key) must have at most \(Self.maxNameLength) bytes")
            }
        }
    }

    /// Source: ITU-T E.164.
    private static func check(number: String, _ key: String) throws(ConfigError) {
        if number.isEmpty { throw ConfigError("\(key) must be configured") }
        // Accept a masked number, because `amtool config routes` loads the configuration that a server shows,
        // in which phone numbers are masked.
        if number.hasPrefix(TelephoneNumber.mask) { return }
        let digits = number.utf8.dropFirst()
        guard number.hasPrefix("+"), (2...15).contains(digits.count), digits.first != UInt8(ascii: "0"),
            digits.allSatisfy((UInt8(ascii: "0")...UInt8(ascii: "9")).contains)
        else {
            throw ConfigError(
                "\(key) must be one number with its country code and no spaces, such as +12125550100, "
                    + "not \(Quote.quote(number))")
        }
    }

    mutating func inherit(from global: inout GlobalSettings) throws(ConfigError) {
        http = HTTPClientSettings.inherited(http, from: global.http)
        apiURL = apiURL ?? global[Global.apiURL] ?? WebURL(known: "https://api.twilio.com")
        if accountSID.isEmpty { accountSID = global[Global.accountSID] }
        if from.isEmpty { from = global[Global.from] }
        global.supply(&authToken, file: &authTokenFile, from: Global.token, Global.tokenFile)
        if message.isEmpty { message = BuiltIn.call("twilio.default.\(isCall ? "call" : "message")") }
        wantsResolved = sendResolved
        if accountSID.isEmpty { throw ConfigError("account_sid must be configured") }
        for (key, sid) in [("account_sid", accountSID), ("api_key_sid", apiKeySID)] where !sid.isEmpty {
            // The error does not quote the value, which could be the token, entered here by mistake.
            guard Twilio.isSID(sid) else { throw ConfigError("\(key) must have only letters and digits") }
        }
        try token.check(isRequired: true)
        guard Self.isShortCodeOrName(from) else { return try Self.check(number: from, "from") }
        if isCall { throw ConfigError("from must be a number for a call, not \(Quote.quote(from))") }
    }

    /// Source: Twilio, the resource AlphaSender.
    private static func isShortCodeOrName(_ sender: String) -> Bool {
        guard sender.allSatisfy(\.isASCII) else { return false }
        if sender.allSatisfy(\.isNumber) { return (3...6).contains(sender.count) }
        return sender.count <= 11 && sender.contains(where: \.isLetter)
            && sender.allSatisfy { $0.isLetter || $0.isNumber || " +-_&".contains($0) }
    }

    mutating func resolvePaths(in directory: String) { http?.resolvePaths(in: directory) }

    static let rings = true
    /// Zero, because the pause protects the recipient and is no limit of the service.
    static let defaultPause = GoDuration.zero
    static let minAttemptTime: GoDuration = .minutes(1)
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
    var server: String { "" }

    static let defaultTemplates = """
        {{ define "twilio.default.message" }}{{ template "__telephone_message" . }}{{ end }}
        {{ define "twilio.default.call" }}{{ template "__telephone_call" . }}{{ end }}
        """
}

/// The keys of `global` for Twilio.
private enum Global {
    static let apiURL = GlobalKey("twilio_api_url", .url)
    static let accountSID = GlobalKey("twilio_account_sid", .string)
    static let token = GlobalKey("twilio_auth_token", .secret)
    static let tokenFile = GlobalKey("twilio_auth_token_file", .string)
    static let from = GlobalKey("twilio_from", .string.hidingNumbers)

    static let fields = [Field(apiURL), Field(accountSID), Field(token), Field(tokenFile), Field(from)].map {
        $0.own()
    }
}
