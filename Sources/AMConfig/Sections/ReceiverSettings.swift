internal import AMModel
internal import AMText

/// An entry of `receivers` as it is written.
struct ReceiverSettings: Sendable {
    /// The settings of one integration.
    struct Entry: Sendable {
        /// An index of `IntegrationCatalogue.kinds`.
        let kind: Int
        /// Its position among the receiver's entries of its kind.
        let index: Int
        /// Nil for a YAML null, which `inherit` rejects.
        var settings: (any ReceiverEntry)?
    }

    var name = ""
    /// Without the label `name`, which always has the receiver's name.
    var labels: [String: String] = [:]
    /// Sorted by kind and index.
    private(set) var entries: [Entry] = []
    /// `user`: the login name of the receiver's owner, or empty if it is the same as the receiver's name.
    var user = ""
    /// `on_call`, or nil for an ordinary receiver.
    var rotations: [RotationSettings]?
    /// `announce`: the receivers that are notified of its handovers.
    var announce: [String] = []
    /// `remind_before`: how long before a shift its participant is reminded of it.
    var remindBefore: GoDuration?
    /// `notify_changes`: whether people are notified when an override or a swap changes their shifts.
    var notifiesChanges = false
    /// `escalate`: the steps for routes that use this receiver and have no steps of their own.
    var escalation: [EscalationStep] = []

    /// An entry of `receivers` with the integrations of a catalogue.
    static func section<Integration>(_ catalogue: IntegrationCatalogue<Integration>) -> Section<
        ReceiverSettings
    > {
        let fields = catalogue.printing.map { kindIndex in
            let kind = catalogue.kinds[kindIndex]
            let field = Field<ReceiverSettings>(kind.key, kind.list, print: .whenSet) {
                $0[kind: kindIndex]
            } decode: { (index, receiver, decoding) throws(ConfigError) in
                _ = try decoding.decode(index, into: &receiver[kind: kindIndex], as: kind.list)
            }
            return kind.isOwn ? field.own() : field
        }
        return Section(
            "config.plain", zero: ReceiverSettings(),
            fields: [
                Field("name", \.name, .string, print: .always),
                Field("labels", \.labels, .map(.string)).printed { $0.withNameLabel },
                Field("user", \.user, .string).own(),
                Field("on_call", \.rotations, .deferred(.nullableList(RotationSettings.section.type))).own(),
                Field("announce", \.announce, .list(.string)).own(),
                Field("remind_before", \.remindBefore, .optional(.duration)).own(),
                Field("notify_changes", \.notifiesChanges, .bool).own(),
                Field("escalate", \.escalation, .deferred(.list(EscalationStep.section.type))).own(),
            ]
                + fields
        ) { (receiver, _) throws(ConfigError) in
            try receiver.check()
        }
    }

    /// The section as a field type. Only the entries have templates, so the other keys are not searched.
    static func type<Integration>(_ catalogue: IntegrationCatalogue<Integration>) -> FieldType<Self> {
        let keys: [String] = catalogue.kinds.map(\.key)
        return section(catalogue).type.walked { [order = catalogue.printing] receiver, texts in
            for entry in receiver.entries(in: order) {
                texts.below(.key(keys[entry.kind])) { texts in
                    texts.below(.index(entry.index)) { entry.settings?.collectTemplates(&$0) }
                }
            }
        }
    }

    /// Alertmanager prints the receiver's name among its labels.
    private var withNameLabel: Self {
        var receiver: Self = self
        if !name.isEmpty { receiver.labels["name"] = name }
        return receiver
    }

    /// The list of one kind, such as `slack_configs`.
    private subscript(kind kind: Int) -> [(any ReceiverEntry)?] {
        get { entries.filter { $0.kind == kind }.map(\.settings) }
        set {
            let added: [Entry] = newValue.indices.map { Entry(kind: kind, index: $0, settings: newValue[$0]) }
            entries.removeAll { $0.kind == kind }
            entries.insert(contentsOf: added, at: entries.count { $0.kind < kind })
        }
    }

    /// Source: config.Receiver.UnmarshalYAML.
    private mutating func check() throws(ConfigError) {
        if name.isEmpty { throw ConfigError("missing name in receiver") }
        if let label = labels.removeValue(forKey: "name"), label != name {
            let names = "receiver name \(Quote.quote(name)), got \(Quote.quote(label))"
            throw ConfigError("receiver label \"name\" must match \(names)")
        }
    }

    /// Lets all entries inherit from `global`, kind by kind.
    mutating func inherit<Integration>(
        from global: inout GlobalSettings, _ catalogue: IntegrationCatalogue<Integration>
    ) throws(ConfigError) {
        for index in entries.indices {
            do throws(ConfigError) {
                if try entries[index].settings?.inherit(from: &global) == nil {
                    try rejectNull(of: catalogue.kinds[entries[index].kind], &global)
                }
            } catch {
                let entry: Entry = entries[index]
                throw error.within(ConfigPath().key(catalogue.kinds[entry.kind].key).index(entry.index))
            }
        }
        try checkDelays()
    }

    /// - Parameter order: Indices of the catalogue's kinds.
    func entries(in order: [Int]) -> [Entry] {
        guard entries.count > 1 else { return entries }
        return order.flatMap { kind in entries.filter { $0.kind == kind } }
    }

    /// The entries as the engine sees them.
    func references(in order: [Int]) -> [IntegrationRef] {
        entries(in: order).compactMap { $0.settings?.reference(index: $0.index) }
    }

    /// Rejects a receiver whose integrations all have `after`. The delay is measured from the first immediate
    /// notification, so there must be one.
    private func checkDelays() throws(ConfigError) {
        guard entries.allSatisfy({ ($0.settings?.after ?? .zero) > .zero }),
            let first = entries.first?.settings?.reference(index: 0)
        else { return }
        throw ConfigError(
            "every integration of receiver \(Quote.quote(name)) has after: at least one must notify at once",
            at: ConfigPath().key(first.kind + "_configs").index(0).key("after"))
    }

    private func rejectNull<Integration>(
        of kind: IntegrationKind<Integration>, _ global: inout GlobalSettings
    ) throws(ConfigError) {
        if let text = kind.nullError { throw ConfigError(text) }
        var empty = kind.empty()
        try empty.inherit(from: &global)
        // Alertmanager crashes on such a null entry, so this message is AMServer's own.
        throw ConfigError("receiver \(Quote.quote(name)): an entry of \(kind.key) is null")
    }

    /// Resolves the relative paths of all entries.
    mutating func resolvePaths(in directory: String) {
        for index in entries.indices { entries[index].settings?.resolvePaths(in: directory) }
    }

    /// Completes the entries of a receiver that a route uses.
    mutating func completeForUse() {
        for index in entries.indices { entries[index].settings?.completeForUse() }
    }
}
