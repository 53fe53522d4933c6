import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import AMWeb

/// A decoder of untrusted data with the conditions for its results, which `must` checks. libFuzzer and the
/// address sanitizer find traps, reads beyond the input and endless loops.
struct FuzzTarget: Sendable {
    var name: String
    /// The description in the list of targets.
    var summary: String
    var body: @Sendable ([UInt8]) -> Void

    static let all = pure + network

    /// Targets for what the clients of HTTP and mail read.
    private static let network: [FuzzTarget] = [
        FuzzTarget(
            name: "answer", summary: "HTTP responses of receivers and token endpoints",
            body: Replies.http),
        FuzzTarget(
            name: "websocket", summary: "answers of proxies and to an upgrade", body: Buttons.handshake),
        FuzzTarget(
            name: "slack", summary: "messages on Slack's socket, and its answers", body: Buttons.slack),
        FuzzTarget(name: "telegram", summary: "Telegram's updates", body: Buttons.telegram),
        FuzzTarget(name: "smtp", summary: "replies of mail servers", body: Replies.mail),
        FuzzTarget(
            name: "target", summary: "URLs of receivers, redirects and NO_PROXY",
            body: Addresses.target),
    ]

    private static let pure: [FuzzTarget] = [
        FuzzTarget(
            name: "alerts", summary: "POST /api/v2/alerts, then a turn and a read of all lists"
        ) {
            FuzzServer.shared.post("/api/v2/alerts", $0)
        },
        FuzzTarget(name: "silences", summary: "POST /api/v2/silences, then a turn and a read of the list") {
            FuzzServer.shared.post("/api/v2/silences", $0)
        },
        FuzzTarget(name: "inbound", summary: "bodies of inbound webhooks", body: InboundBodies.convert),
        FuzzTarget(name: "ack-link", summary: "key files and tokens of links", body: AckLinks.read),
        FuzzTarget(name: "ack-form", summary: "the fields of a signed token, and the form behind its link") {
            FuzzServer.shared.press($0)
        },
        FuzzTarget(name: "call-key", summary: "the form with the key that was pressed in a call") {
            FuzzServer.shared.pressKey($0)
        },
        FuzzTarget(
            name: "telephone", summary: "texts for Twilio, its statuses, and Pushover's receipts",
            body: Telephones.feed),
        FuzzTarget(name: "preview", summary: "the preview of a silence, and the test of the routes") {
            FuzzServer.shared.post("/api/amserver/v1/silences/preview", $0)
            FuzzServer.shared.post("/api/amserver/v1/routes/test", $0)
        },
        FuzzTarget(
            name: "request", summary: "requests for any target, with alerts and silences",
            body: FuzzServer.shared.get),
        FuzzTarget(
            name: "json", summary: "JSON, parsed, written and parsed again", body: Text.json),
        FuzzTarget(
            name: "matcher", summary: "matchers in three dialects, parsed, written and parsed again",
            body: Text.matcher),
        FuzzTarget(
            name: "regexp", summary: "regular expressions and their analysis",
            body: Text.regexp),
        FuzzTarget(name: "config", summary: "alertmanager.yml", body: Files.config),
        FuzzTarget(name: "config-dir", summary: "several files, and variables", body: JoinedFiles.load),
        FuzzTarget(name: "web", summary: "web.yml and the defaults of the web interface", body: Files.web),
        FuzzTarget(
            name: "access", summary: "the access file, and a request under it", body: AccessFiles.read),
        FuzzTarget(
            name: "mesh", summary: "silences, log entries and full states of peers", body: Files.mesh),
        FuzzTarget(
            name: "packet", summary: "packets from peers, decoded and handled by a node", body: Gossip.packet),
        FuzzTarget(
            name: "stream", summary: "streams from peers in parts, including push/pull", body: Gossip.stream),
        FuzzTarget(
            name: "peer-message",
            summary: "messages between AMServer nodes, decoded and handled by a node",
            body: Peers.message),
        FuzzTarget(name: "relay", summary: "requests to pass a batch on to a member", body: Peers.relay),
        FuzzTarget(name: "traceparent", summary: "the trace that a request names", body: Traces.parent),
        FuzzTarget(name: "collector", summary: "responses of collectors of spans", body: Traces.collector),
        FuzzTarget(name: "frame", summary: "frames of the gossip over TLS", body: Gossip.frame),
        FuzzTarget(name: "msgpack", summary: "values of memberlist's codec", body: Gossip.messagePack),
        FuzzTarget(name: "lzw", summary: "compression and decompression of memberlist", body: Gossip.lzw),
        FuzzTarget(
            name: "time", summary: "times, durations, layouts and parts of time intervals", body: Text.time),
        FuzzTarget(name: "zone", summary: "TZif files", body: Files.zone),
        FuzzTarget(name: "url", summary: "URLs, queries and host:port", body: Text.url),
        FuzzTarget(name: "quote", summary: "quoting for logs, and unquoting", body: Text.quote),
        FuzzTarget(name: "rows", summary: "rows of the journal with a valid checksum", body: Rows.read),
        FuzzTarget(name: "history", summary: "blocks and cursors of the history", body: HistoryBlocks.read),
        FuzzTarget(
            name: "bytes", summary: "base64, hexadecimal data and password hashes", body: Files.bytes),
        FuzzTarget(name: "template", summary: "templates in both engines", body: Templates.template),
        FuzzTarget(
            name: "escape", summary: "HTML escaping in all contexts of a page", body: Templates.escape),
        FuzzTarget(
            name: "format", summary: "format strings with values, JSON and title case", body: Templates.format
        ),
        FuzzTarget(name: "mail", summary: "lists of mail addresses, and mails", body: Shown.mail),
        FuzzTarget(name: "flags", summary: "command lines and argument files", body: Commands.line),
        FuzzTarget(
            name: "settings", summary: "settings files and patterns of file names",
            body: Commands.settings),
        FuzzTarget(
            name: "headers", summary: "headers for formats, encodings and users",
            body: FuzzServer.shared.headers),
        FuzzTarget(name: "text", summary: "text files in any encoding, and secret files", body: Saved.text),
        FuzzTarget(
            name: "state", summary: "damaged `nflog` and `silences` files of Alertmanager", body: Saved.state
        ),
        FuzzTarget(name: "certificates", summary: "certificates as PEM and DER", body: Saved.certificates),
        FuzzTarget(name: "terminal", summary: "texts for terminals", body: Shown.terminal),
        FuzzTarget(name: "secret", summary: "texts that contain a secret", body: Shown.secret),
        FuzzTarget(name: "markup", summary: "texts for services with markup", body: Shown.markup),
        FuzzTarget(
            name: "service", summary: "integrations with any response of their services",
            body: Services.feed),
        FuzzTarget(
            name: "aws", summary: "AWS profiles, and responses of the services that issue credentials",
            body: AWSCredentials.find),
    ]
}

/// Checks a condition that holds for any input.
func must(_ condition: Bool, _ summary: StaticString) {
    precondition(condition, "\(summary)")
}
