import AMConfig
import AMCore
import AMNotify
import AMText
import Testing

/// Loads inbound webhooks and gives them bodies.
enum InboundScene {
    static let now = Timestamp(seconds: 1_795_248_000)

    private static let zones = ZoneDatabase { _ in nil }

    static func load(_ file: String) throws(ConfigError) -> Configuration<any Integration> {
        let loader = ConfigurationLoader<any Integration>(
            catalogue: .known, environment: DecodingEnvironment(dialect: .fallback, zones: zones))
        return try loader.load(Array(file.utf8), directory: "/")
    }

    static func webhooks(file: String) throws(ConfigError) -> [String: InboundWebhook] {
        try InboundWebhook.all(of: try load(file), zones: zones)
    }

    static func file(_ entries: String) -> String {
        "route: {receiver: r}\nreceivers: [{name: r}]\ninbound_webhooks: [\(entries)]"
    }

    /// - Parameter keys: Those of an entry, beside `name` and `lasts`.
    static func webhook(_ keys: String) throws -> InboundWebhook {
        try #require(try webhooks(file: file("{name: a, lasts: 1h, \(keys)}"))["a"])
    }

    static func post(_ keys: String, _ body: String) throws -> InboundPost {
        try webhook(keys).post(from: Array(body.utf8), at: now)
    }

    /// What a template makes of a body.
    static func text(_ template: String, _ body: String) throws -> String? {
        try post("labels: {a: b}, annotations: {text: '\(template)'}", body).alerts.first?.annotations[
            "text"]
    }
}
