package import AMText

/// The settings of one integration: one *entry* of a list such as `slack_configs` in a receiver. Each *kind*
/// of integration (Slack, email, …) has one conforming type.
///
/// An entry is decoded from the file, inherits from `global`, and is checked again. Its relative paths are
/// then resolved against the file's directory. If a route uses its receiver, `completeForUse` fills in the
/// last defaults. The status shows the result. A reload compares hashes to find the entries that have
/// changed.
package protocol IntegrationSection: Sendable, Hashable {
    /// The integration's name in keys (`NAME_configs`), metrics and log lines.
    static var kind: String { get }
    /// The name of an entry's type in error messages, e.g. `webhook.WebhookConfig`.
    static var typeName: String { get }
    /// The error message for an entry that is a YAML null. If nil, such an entry is first checked like an
    /// empty entry, and then rejected with a generic message.
    static var nullError: String? { get }
    static var section: Section<Self> { get }
    /// The keys that this kind adds to `global`, in the order of printing.
    static var globalFields: [Field<GlobalSettings>] { get }
    /// Whether the service opens an incident, which stays open until it gets a resolved notification.
    static var opensIncidents: Bool { get }
    /// The default of `notify_resolved_when_muted`, if `send_resolved` is on.
    static var resolvesWhenMuted: Bool { get }
    /// Whether this kind of integration exists only in AMServer.
    static var isOwn: Bool { get }
    /// Whether only AMServer accepts the key `timeout` for this kind of integration. Ignored if `section`
    /// declares its own `timeout` key.
    static var isTimeoutOwn: Bool { get }
    /// Whether a message interrupts its recipient, as a call or a pager does. False for what is only read, such
    /// as a chat or an email. `make docs` writes it into the web interface, whose report counts pages.
    static var rings: Bool { get }
    /// The definitions of the built-in templates named `KIND.default.…`. Empty if the kind has none.
    static var defaultTemplates: String { get }
    /// Whether notifications about resolved alerts are sent.
    var sendResolved: Bool { get }
    /// Identifies the server that the entry sends to, such as its host name. Entries of one kind with the
    /// same server are assumed to fail together, so it is empty for a service that only its vendor hosts. If
    /// the URL is read from a file, the file's path identifies the server. The value may be secret, and is only
    /// compared.
    var server: String { get }
    /// The minimum interval between messages if the entry does not set `pause`. It follows from how often the
    /// service lets a bot or an account post, and `check-config` reports a shorter `pause`.
    static var defaultPause: GoDuration { get }
    /// The default pause, for kinds where it depends on the entry's settings.
    var defaultPause: GoDuration { get }
    /// The interval between the retries of rate-limited messages if the entry does not set `pause`. It is for
    /// services that punish repeated requests. The default is zero: each group retries by itself.
    static var rateLimitPause: GoDuration { get }
    /// How long an attempt may run, however short `group_interval` is. It is for services that are often slow
    /// and cannot recognize a repeated message. The default is zero.
    static var minAttemptTime: GoDuration { get }
    /// Identifies the recipient, such as a chat's webhook URL. Entries of one kind with the same destination
    /// share one minimum interval (`pause`). Nil if the pause is not shared. If the destination is read from a
    /// file, the file's path identifies it. The value may be secret.
    var destination: String? { get }
    /// Queued messages with a higher priority are sent first. The default is 0.
    var queuePriority: Int { get }
    /// Identifies the sending account, such as a Twilio account and number. Queued notifications of entries
    /// with the same sender may be combined into one message. Nil if they are never combined. The value may
    /// be secret.
    var sender: String? { get }
    /// The duration of an acknowledgement made with the button in a message, or nil if messages have no
    /// button.
    var ackDuration: GoDuration? { get }
    /// Whether messages have a button, and `ack_duration` is not set.
    var isAckDurationDefault: Bool { get }
    /// What users call this entry's messages, such as `call`. Empty if `kind` is descriptive enough.
    var medium: String { get }

    /// Checks that this kind's keys in `global` are consistent with each other.
    static func check(_ global: GlobalSettings) throws(ConfigError)
    /// Inherits missing settings from `global`, and checks that the required ones are set.
    mutating func inherit(from global: inout GlobalSettings) throws(ConfigError)
    /// Resolves relative paths against the directory of the configuration file.
    mutating func resolvePaths(in directory: String)
    /// Fills in the remaining defaults, such as an email's `Subject` header. The printed configuration shows
    /// these only for receivers that a route uses.
    mutating func completeForUse()
    /// Returns the warnings and notes of `check-config` that depend only on this entry. Their paths are
    /// relative to the entry.
    func review() -> [ReviewFinding]
    /// Returns the conflicts with server-wide settings that would lose notifications or button presses.
    /// Unlike those of `review`, they are also reported by the running server. Their paths are relative to
    /// the entry.
    func problems(on server: ServerFacts) -> [ReviewFinding]
}

extension IntegrationSection {
    package static var nullError: String? { "missing \(kind) config" }
    package static var globalFields: [Field<GlobalSettings>] { [] }
    package static var opensIncidents: Bool { false }
    /// A service adds a new failure to an incident that is still open, and pages nobody for it.
    package static var resolvesWhenMuted: Bool { opensIncidents }
    package static var isOwn: Bool { false }
    package static var isTimeoutOwn: Bool { true }
    package static var rateLimitPause: GoDuration { .zero }
    package static var minAttemptTime: GoDuration { .zero }
    package var defaultPause: GoDuration { Self.defaultPause }
    package var queuePriority: Int { 0 }
    package var sender: String? { nil }
    package var ackDuration: GoDuration? { nil }
    package var isAckDurationDefault: Bool { false }
    package var medium: String { "" }
    package static func check(_ global: GlobalSettings) throws(ConfigError) {}
    package mutating func completeForUse() {}
    package func review() -> [ReviewFinding] { [] }
    package func problems(on server: ServerFacts) -> [ReviewFinding] { [] }
}

/// One kind of integration: how its entries are decoded, and how an integration is created from them.
package final class IntegrationKind<Integration: Sendable>: Sendable {
    package let name: String
    /// The key of its list in a receiver, such as `slack_configs`.
    var key: String { name + "_configs" }
    let isOwn: Bool
    package let rings: Bool
    package let defaultTemplates: String
    /// The keys of an entry. In the order of printing.
    package let keys: @Sendable () -> [String]
    let list: FieldType<[(any ReceiverEntry)?]>
    let nullError: String?
    /// The kind's keys of `global`.
    let globalFields: [Field<GlobalSettings>]
    let checkGlobal: @Sendable (GlobalSettings) throws(ConfigError) -> Void
    /// The value that a null entry counts as.
    let empty: @Sendable () -> any ReceiverEntry
    /// Computes `IntegrationRef.settingsHash` of an entry. It reads no file, because a read that hangs must
    /// not block a reload. Only the name of a token file is hashed, so rotating a token does not cancel a
    /// request.
    let settingsHash: @Sendable (any ReceiverEntry) -> UInt64?
    /// Creates the integration of an entry.
    let make: @Sendable (any ReceiverEntry, IntegrationResources) throws(ConfigError) -> Integration

    /// - Parameter make: Creates the integration of an entry, at each load; may read files and throw.
    package init<Entry: IntegrationSection>(
        _ type: Entry.Type,
        _ make: @escaping @Sendable (Entry, IntegrationResources) throws(ConfigError) -> Integration
    ) {
        typealias Written = SharedKeys<Entry>
        name = Entry.kind
        isOwn = Entry.isOwn
        rings = Entry.rings
        defaultTemplates = Entry.defaultTemplates
        keys = { Written.section.fields.map(\.key) }
        nullError = Entry.nullError
        globalFields = Entry.globalFields
        checkGlobal = { (global) throws(ConfigError) in try Entry.check(global) }
        empty = { Written(base: Entry.section.zero) }
        let urlFiles = LazyValue<[Int]> {
            Entry.section.fields.indices.filter { Entry.section.fields[$0].key.hasSuffix("url_file") }
        }
        settingsHash = { section in
            if urlFiles.value.contains(where: section.isSet) { return nil }
            return UInt64(truncatingIfNeeded: section.hashValue)
        }
        self.make = { (section, resources) throws(ConfigError) in
            guard var written = section as? Written else { preconditionFailure("an entry has another kind") }
            // The loader completes only the entries of receivers that a route uses. `test-receiver` can test
            // any receiver, so complete the entry here too.
            written.completeForUse()
            return try make(written.base, resources)
        }
        list = .deferred(Self.list(of: Entry.self))
    }

    private static func list<Entry: IntegrationSection>(
        of type: Entry.Type
    ) -> FieldType<[(any ReceiverEntry)?]> {
        typealias Written = SharedKeys<Entry>
        let entry = Written.section.type
        let erased = FieldType<any ReceiverEntry>(
            name: entry.name, zero: entry.zero, isEmpty: { _ in false },
            print: { section in (section as? Written).map(entry.print) ?? .null },
            decode: { (index, value, decoding) throws(ConfigError) in
                var decoded = entry.zero
                let good = try entry.decode(index, &decoded, decoding)
                value = decoded
                return good
            })
        return .list(.optional(erased), named: "[]*" + Entry.typeName)
    }
}

/// All kinds of integrations. Alertmanager orders the kinds differently in different places, so the catalogue
/// stores each of these orders.
package struct IntegrationCatalogue<Integration: Sendable>: Sendable {
    /// In the order in which a receiver's entries inherit and are checked.
    package let kinds: [IntegrationKind<Integration>]
    /// The order of the keys in a printed receiver. The elements are indices of `kinds`.
    let printing: [Int]
    /// The order of a receiver's integrations. The elements are indices of `kinds`.
    let building: [Int]
    /// The order of the keys in the printed `global`. The elements are indices of `kinds`.
    let global: [Int]

    /// `printing`, `building` and `global` each define one order, as a list of kind names. Kinds that a list
    /// omits come last, in the order of `kinds`.
    package init(
        _ kinds: [IntegrationKind<Integration>], printing: [String] = [], building: [String] = [],
        global: [String] = []
    ) {
        func indexes(_ names: [String]) -> [Int] {
            let first = names.compactMap { name in kinds.firstIndex { $0.name == name } }
            return first + kinds.indices.filter { !first.contains($0) }
        }
        self.kinds = kinds
        self.printing = indexes(printing)
        self.building = indexes(building)
        self.global = indexes(global)
    }

    /// The names of all kinds.
    package var names: [String] { kinds.map(\.name) }

    /// The names of the kinds that Alertmanager has too. Their metrics exist even if no receiver uses them.
    package var compatibleNames: [String] { kinds.filter { !$0.isOwn }.map(\.name) }
}
