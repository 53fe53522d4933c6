internal import AMModel
internal import AMText

/// An entry of `receivers` as it is written.
struct ReceiverSettings: Sendable {
    var name = ""
    var labels: [String: String] = [:]
    /// The settings of the receiver's integrations: one list for each kind (Slack, email, …), in the order of
    /// `IntegrationCatalogue.kinds`.
    var entries: [[(any ReceiverEntry)?]] = []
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
        var zero = ReceiverSettings()
        zero.entries = catalogue.kinds.map { _ in [] }
        let fields = catalogue.printing.map { place in
            let kind = catalogue.kinds[place]
            // Use closures, because a key path with a subscript is slow, and these fields are read for every
            // receiver.
            let field = Field<ReceiverSettings>(kind.name + "_configs", kind.list, print: .whenSet) {
                $0.entries[place]
            } decode: { (index, receiver, decoding) throws(ConfigError) in
                _ = try decoding.decode(index, into: &receiver.entries[place], as: kind.list)
            }
            return (kind.isOwn ? field.own() : field).walked { !$0.entries[place].isEmpty }
        }
        return Section(
            "config.plain", zero: zero,
            fields: [
                Field("name", \.name, .string, print: .always), Field("labels", \.labels, .map(.string)),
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

    /// Source: config.Receiver.UnmarshalYAML.
    private mutating func check() throws(ConfigError) {
        if name.isEmpty { throw ConfigError("missing name in receiver") }
        if let label = labels["name"], label != name {
            let names = "receiver name \(Quote.quote(name)), got \(Quote.quote(label))"
            throw ConfigError("receiver label \"name\" must match \(names)")
        }
        labels["name"] = name
    }

    /// Lets all entries inherit from `global`, kind by kind.
    mutating func inherit<Integration>(
        from global: inout GlobalSettings, _ catalogue: IntegrationCatalogue<Integration>
    ) throws(ConfigError) {
        for place in entries.indices where !entries[place].isEmpty {
            let kind = catalogue.kinds[place]
            for index in entries[place].indices {
                do throws(ConfigError) {
                    try inherit(kind, entry: index, of: place, from: &global)
                } catch {
                    throw error.within(ConfigPath().key(kind.name + "_configs").index(index))
                }
            }
        }
        try checkDelays()
    }

    /// The entries as the engine sees them.
    /// - Parameter order: Indices of the catalogue's kinds.
    func references(in order: [Int]) -> [IntegrationRef] {
        var all: [IntegrationRef] = []
        for place in order where !entries[place].isEmpty {
            for (index, entry) in entries[place].enumerated() {
                if let entry { all.append(entry.reference(index: index)) }
            }
        }
        return all
    }

    /// Rejects a receiver whose integrations all have `after`. The delay is measured from the first immediate
    /// notification, so there must be one.
    private func checkDelays() throws(ConfigError) {
        guard !entries.contains(where: { $0.contains { ($0?.after ?? .zero) <= .zero } }),
            let first = references(in: Array(entries.indices)).first
        else { return }
        throw ConfigError(
            "every integration of receiver \(Quote.quote(name)) has after: at least one must notify at once",
            at: ConfigPath().key(first.kind + "_configs").index(0).key("after"))
    }

    private mutating func inherit<Integration>(
        _ kind: IntegrationKind<Integration>, entry index: Int, of place: Int,
        from global: inout GlobalSettings
    ) throws(ConfigError) {
        if try entries[place][index]?.inherit(from: &global) != nil { return }
        if let text = kind.nullError { throw ConfigError(text) }
        var empty = kind.empty()
        try empty.inherit(from: &global)
        // Alertmanager crashes on such a null entry, so this message is AMServer's own.
        throw ConfigError("receiver \(Quote.quote(name)): an entry of \(kind.name)_configs is null")
    }

    /// Resolves the relative paths of all entries.
    mutating func resolvePaths(in folder: String) {
        for place in entries.indices {
            for index in entries[place].indices { entries[place][index]?.resolvePaths(in: folder) }
        }
    }

    /// Completes the entries of a receiver that a route uses.
    mutating func completeForUse() {
        for place in entries.indices {
            for index in entries[place].indices { entries[place][index]?.completeForUse() }
        }
    }
}
