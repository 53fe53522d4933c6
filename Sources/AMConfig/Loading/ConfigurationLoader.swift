internal import AMBytes
internal import AMCore
package import AMText

/// Reads configurations with the integrations of a catalogue.
package struct ConfigurationLoader<Integration: Sendable>: Sendable {
    private let environment: DecodingEnvironment
    private let catalogue: IntegrationCatalogue<Integration>
    @Indirect private var section: Section<DocumentSettings>

    package init(catalogue: IntegrationCatalogue<Integration>, environment: DecodingEnvironment) {
        self.catalogue = catalogue
        self.environment = environment
        section = DocumentSettings.section(catalogue)
    }

    /// Throws: Alertmanager's error text.
    package func load(path: String, files: FileAccess) throws(ConfigError) -> Configuration<Integration> {
        return try load(try files.bytes(of: path), folder: FilePath.folder(of: path))
    }

    /// Reads the bytes of a file that lies in `folder`.
    /// Throws: Alertmanager's error text, with all type errors together or the first invalid value.
    /// Valid settings that this build cannot apply are accepted, and listed in `unbuilt`.
    package func load(_ bytes: [UInt8], folder: String) throws(ConfigError) -> Configuration<Integration> {
        let decoding = Decoding(try YAMLReader.read(bytes), environment: environment)
        do throws(ConfigError) {
            return try load(decoding, bytes, folder)
        } catch {
            let placed = ErrorLocation.found(of: error, in: decoding)
            throw ShiftOwners(decoding.document).named(in: placed).hiding(decoding.secrets)
        }
    }

    private func load(
        _ decoding: Decoding, _ bytes: [UInt8], _ folder: String
    ) throws(ConfigError) -> Configuration<Integration> {
        var document = section.zero
        if let root = decoding.document.root {
            _ = try decoding.decode(root, into: &document, as: section.type)
        }
        if let error = decoding.typeErrorList { throw error }
        guard let root = document.route else { throw ConfigError("no route provided in config") }
        let path = ConfigPath().key("route")
        if root.continues {
            throw ConfigError("cannot have continue in root route", at: path.key("continue"))
        }
        let route = try DocumentSettings.within(path) { () throws(ConfigError) in
            try root.route(below: nil)
        }
        document.resolvePaths(in: folder)
        return try configuration(of: document, route, source: bytes, decoding)
    }

    private func configuration(
        of document: DocumentSettings, _ route: Route, source: [UInt8], _ decoding: Decoding
    ) throws(ConfigError) -> Configuration<Integration> {
        var document = document
        let intervals = (document.muteTimeIntervals + document.timeIntervals).map(\.interval)
        let rotations = document.rotations(intervals)
        var used: Set<String> = []
        Self.collectReceivers(of: route, rotations, into: &used)
        for index in document.receivers.indices where used.contains(document.receivers[index].name) {
            document.receivers[index].completeForUse()
        }
        let receivers = document.receivers.map(configured)
        var rules: [InhibitRule] = []
        for (index, rule) in document.inhibitRules.enumerated() {
            let path = ConfigPath().key("inhibit_rules").index(index)
            rules.append(
                try DocumentSettings.within(path) { () throws(ConfigError) in try rule.rule() })
        }
        var settings = Settings(
            resolveTimeout: (document.global ?? .standard).resolveTimeout, route: route, inhibitRules: rules,
            timeIntervals: intervals,
            receivers: zip(document.receivers, receivers).map { written, configured in
                Receiver(
                    name: written.name,
                    labels: LabelSet(
                        written.labels.filter { $0.key != "name" }.map { Label($0.key, $0.value) }),
                    integrations: configured.integrations.map(\.reference))
            })
        settings.rotations = rotations
        return Configuration(
            settings: settings, receivers: receivers,
            usedReceivers: document.receivers.map(\.name).filter(used.contains),
            templates: document.templates, original: YAMLEmitter.text(of: section.print(document)),
            source: source, warnings: decoding.warnings,
            tracing: document.tracing.endpoint.isEmpty ? nil : document.tracing,
            secrets: decoding.secrets,
            written: WrittenConfiguration(
                document: document, places: SourceLocations(decoding.document), ownKeys: decoding.ownKeys,
                templates: { [section] in section.templates(of: $0) },
                print: { [section] in section.print($0) }))
    }

    private func configured(_ receiver: ReceiverSettings) -> ConfiguredReceiver<Integration> {
        var entries: [ConfiguredReceiver<Integration>.Entry] = []
        for place in catalogue.building {
            let kind = catalogue.kinds[place]
            for (index, section) in receiver.entries[place].enumerated() {
                guard let section, let make = kind.maker(section) else { continue }
                let reference = kind.reference(section, index)
                entries.append(ConfiguredReceiver.Entry(reference: reference, make: make))
            }
        }
        return ConfiguredReceiver(name: receiver.name, integrations: entries)
    }

    private static func collectReceivers(
        of route: Route, _ rotations: [Rotation], into names: inout Set<String>
    ) {
        names.formUnion(route.receiverNames(rotations))
        for child in route.children { collectReceivers(of: child, rotations, into: &names) }
    }
}
