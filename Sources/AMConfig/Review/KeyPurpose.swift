/// What the values of a key are used for, guessed from the key's name. It decides which values look wrong.
enum KeyPurpose {
    /// Passwords, tokens and keys, which may contain nearly anything.
    case secret
    /// URLs, email addresses, channels, file names and accounts.
    case address
    /// Names of the configuration's own parts, numbers, times.
    case name
    /// Conditions on labels.
    case matcher
    /// Human-readable text.
    case prose

    init(of path: ConfigPath) {
        var keys: [String] = []
        for case .key(let key) in path.steps.reversed() { keys.append(key) }
        if keys.contains(where: Self.matcherKeys.contains) {
            self = .matcher
        } else if keys.contains(where: Self.proseKeys.contains) {
            self = .prose
        } else if let key = keys.first {
            self = Self.purpose(of: key)
        } else {
            self = .name
        }
    }

    private static func purpose(of key: String) -> KeyPurpose {
        let secrets = ["password", "secret", "token", "key", "credentials"]
        if secrets.contains(where: key.hasSuffix) { return .secret }
        let addresses = [
            "url", "urls", "_file", "_id", "_ids", "_arn", "host", "username", "templates", "smtp_from",
            "smtp_hello",
        ]
        let whole = ["to", "from", "hello", "channel", "room_id", "region", "profile", "role_arn", "user"]
        if whole.contains(key) || addresses.contains(where: key.hasSuffix) { return .address }
        return .name
    }

    private static let matcherKeys: Set<String> = [
        "matchers", "match", "match_re", "source_matchers", "source_match", "source_match_re",
        "target_matchers", "target_match", "target_match_re",
    ]

    private static let proseKeys: Set<String> = [
        "actions", "body", "callback_id", "class", "client", "color", "component", "content",
        "custom_details",
        "custom_fields", "description", "details", "entity", "entity_display_name", "fallback", "fields",
        "footer", "group", "headers", "html", "http_headers", "labels", "message", "monitoring_tool", "note",
        "payload", "pretext", "state_message", "subject", "summary", "text", "title", "tags",
        "annotations", "form", "mentions", "success_pattern", "blocks",
    ]
}
