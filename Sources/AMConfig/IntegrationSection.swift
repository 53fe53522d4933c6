package import AMText

/// One entry of a receiver's `…_configs`: the settings of one integration, as a value.
///
/// A section is decoded from the file, inherits from `global`, and is checked again. Its relative paths are
/// then resolved against the file's directory. It is completed if a route uses its receiver, and printed as
/// part of the configuration in the status. A reload compares hashes to find the entries that have changed.
package protocol IntegrationSection: Sendable, Hashable {
    /// The integration's name in keys (`NAME_configs`), metrics and log lines.
    static var kind: String { get }
    /// The name of an entry's type in error messages, e.g. `webhook.WebhookConfig`.
    static var typeName: String { get }
    /// The error for a null entry. If nil, such an entry is checked as an empty one and rejected afterwards.
    static var nullError: String? { get }
    static var section: Section<Self> { get }
    /// The keys that this kind adds to `global`, in the order of printing.
    static var globalFields: [Field<GlobalSettings>] { get }
    /// Whether the service opens an incident, which stays open until it gets a resolved notification.
    static var opensIncidents: Bool { get }
    /// Whether this kind of integration exists only in AMServer.
    static var isOwn: Bool { get }
    /// Whether the key `timeout` exists only in AMServer. It applies to kinds that get the key from
    /// `SharedKeys`.
    static var isTimeoutOwn: Bool { get }
    /// Whether notifications about resolved alerts are sent.
    var sendResolved: Bool { get }
    /// Identifies the service, so entries of one kind with equal values fail together. It may be secret, and
    /// is only compared.
    var server: String { get }
    /// The minimum interval between messages if the entry does not set `pause`.
    static var defaultPause: GoDuration { get }
    /// The default pause, for kinds where it depends on the entry's settings.
    var defaultPause: GoDuration { get }
    /// Entries of one kind with equal values share one pause. Nil if the pause is not shared. It may be
    /// secret.
    var destination: String? { get }
    /// Queued messages with a higher priority are sent first. The default is 0.
    var queuePriority: Int { get }
    /// Queued groups of entries with equal values may be combined into one message. Nil if each group gets
    /// its own message. It may be secret.
    var sender: String? { get }
    /// The duration of an acknowledgement made with the button in a message, or nil if messages have no
    /// button.
    var ackDuration: GoDuration? { get }
    /// See `IntegrationRef.medium`.
    var medium: String { get }

    /// Checks the kind's keys of `global` together.
    static func check(_ global: GlobalSettings) throws(ConfigError)
    /// Inherits missing settings from `global`, and checks that the required ones are set.
    mutating func inherit(from global: inout GlobalSettings) throws(ConfigError)
    /// Resolves relative paths against the directory of the configuration file.
    mutating func resolvePaths(in folder: String)
    /// Fills in the defaults that the printed configuration shows only for receivers that a route uses.
    mutating func completeForUse()
    /// Returns findings about the entry alone. Their paths are relative to the entry.
    func review() -> [ReviewFinding]
    /// Returns the problems that would lose notifications or button presses. The server reports these too.
    /// Their paths are relative to the entry.
    func problems(on server: ServerFacts) -> [ReviewFinding]
}

extension IntegrationSection {
    package static var nullError: String? { "missing \(kind) config" }
    package static var globalFields: [Field<GlobalSettings>] { [] }
    package static var opensIncidents: Bool { false }
    package static var isOwn: Bool { false }
    package static var isTimeoutOwn: Bool { true }
    package var server: String { "" }
    package static var defaultPause: GoDuration { .zero }
    package var defaultPause: GoDuration { Self.defaultPause }
    package var destination: String? { nil }
    package var queuePriority: Int { 0 }
    package var sender: String? { nil }
    package var ackDuration: GoDuration? { nil }
    package var medium: String { "" }
    package static func check(_ global: GlobalSettings) throws(ConfigError) {}
    package mutating func completeForUse() {}
    package func review() -> [ReviewFinding] { [] }
    package func problems(on server: ServerFacts) -> [ReviewFinding] { [] }
}

/// One kind of integration: how its entries are decoded, and how an integration is created from them.
package final class IntegrationKind<Integration: Sendable>: Sendable {
    package let name: String
    let isOwn: Bool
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
        keys = { Written.section.fields.map(\.key) }
        nullError = Entry.nullError
        globalFields = Entry.globalFields
        checkGlobal = { (global) throws(ConfigError) in try Entry.check(global) }
        let declared = LazyValue { Self.declared(Entry.self) }
        empty = { declared.value.entry.zero }
        settingsHash = { declared.value.hasURLFile($0) ? nil : UInt64(truncatingIfNeeded: $0.hashValue) }
        self.make = { (section, resources) throws(ConfigError) in
            guard var written = section as? Written else { preconditionFailure("an entry has another kind") }
            // `test-receiver` also makes the integrations of receivers that no route uses.
            written.completeForUse()
            return try make(written.base, resources)
        }
        list = .deferred(declared.value.list)
    }

    /// The keys of a kind, as the type of one entry and of a list of entries.
    private struct Declared: Sendable {
        var entry: FieldType<any ReceiverEntry>
        var list: FieldType<[(any ReceiverEntry)?]>
        /// Whether an entry reads its URL from a file.
        var hasURLFile: @Sendable (any ReceiverEntry) -> Bool
    }

    private static func declared<Entry: IntegrationSection>(_ type: Entry.Type) -> Declared {
        typealias Written = SharedKeys<Entry>
        let section = Written.section
        let entry = section.type
        let urlFiles = section.fields.filter { $0.key.hasSuffix("url_file") }
        let erased = FieldType<any ReceiverEntry>(
            name: entry.name, zero: entry.zero, isEmpty: { _ in false },
            print: { section in (section as? Written).map(entry.print) ?? .null },
            decode: { (index, value, decoding) throws(ConfigError) in
                var decoded = value as? Written ?? entry.zero
                let good = try entry.decode(index, &decoded, decoding)
                value = decoded
                return good
            })
        let walk = entry.templates
        let walked = erased.walked { (section, texts) in
            if let written = section as? Written { walk?(written, &texts) }
        }
        return Declared(entry: walked, list: .list(.optional(walked), named: "[]*" + Entry.typeName)) {
            section in
            guard !urlFiles.isEmpty, let written = section as? Written else { return false }
            return urlFiles.contains { !$0.isEmpty(written) }
        }
    }
}

/// All kinds of integrations, with each ordering of them that is visible to users.
package struct IntegrationCatalogue<Integration: Sendable>: Sendable {
    /// In the order in which a receiver's entries inherit and are checked.
    package let kinds: [IntegrationKind<Integration>]
    /// The order of the keys in a printed receiver. The elements are indices of `kinds`.
    let printing: [Int]
    /// The order of a receiver's integrations. The elements are indices of `kinds`.
    let building: [Int]
    /// The order of the keys in the printed `global`. The elements are indices of `kinds`.
    let global: [Int]

    /// Each order names the kinds that come first. The others follow as in `kinds`.
    package init(
        _ kinds: [IntegrationKind<Integration>], printing: [String] = [], building: [String] = [],
        global: [String] = []
    ) {
        func places(_ names: [String]) -> [Int] {
            let first = names.compactMap { name in kinds.firstIndex { $0.name == name } }
            return first + kinds.indices.filter { !first.contains($0) }
        }
        self.kinds = kinds
        self.printing = places(printing)
        self.building = places(building)
        self.global = places(global)
    }

    /// The names of all kinds.
    package var names: [String] { kinds.map(\.name) }

    /// The names of the kinds that Alertmanager has too. Their metrics exist even if no receiver uses them.
    package var compatibleNames: [String] { kinds.filter { !$0.isOwn }.map(\.name) }
}
