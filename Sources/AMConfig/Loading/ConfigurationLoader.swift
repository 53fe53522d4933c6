internal import AMModel
package import AMText

/// Loads configurations. The catalogue lists the kinds of integrations that receivers may use.
package struct ConfigurationLoader<Integration: Sendable>: Sendable {
    private let environment: DecodingEnvironment
    private let catalogue: IntegrationCatalogue<Integration>
    private let section: Section<DocumentSettings>

    package init(catalogue: IntegrationCatalogue<Integration>, environment: DecodingEnvironment) {
        self.catalogue = catalogue
        self.environment = environment
        section = DocumentSettings.section(catalogue)
    }

    /// - Throws: The same errors as `load(_:)`.
    package func load(
        path: String, adding additions: ConfigAdditions = ConfigAdditions(), files: FileAccess
    ) throws(ConfigError) -> Configuration<Integration> {
        try load(try ConfigSources(try files.bytes(of: path), path: path, adding: additions, files: files))
    }

    /// Parses the contents of a file located in `directory`.
    /// - Throws: The same errors as `load(_:)`.
    package func load(_ bytes: [UInt8], directory: String) throws(ConfigError) -> Configuration<Integration> {
        try load(ConfigSources(bytes, directory: directory))
    }

    /// - Throws: Alertmanager's error message, with all type errors together or the first invalid value. With
    ///   `--config.dir` or `--config.expand-env`, each problem begins with its file and line.
    package func load(_ sources: ConfigSources) throws(ConfigError) -> Configuration<Integration> {
        var variables = VariableExpansion(sources.additions.variable)
        do throws(ConfigError) {
            var problems: [ReviewFinding] = []
            let joined = try sources.document(&variables, problems: &problems)
            var configuration = try load(
                joined, sources, hiding: ConfidentialVariables(variables, in: joined))
            configuration.written.directoryProblems = problems
            return configuration
        } catch {
            guard let main = sources.main.path else { throw error }
            throw variables.hidden(in: error).namingFiles(main: main)
        }
    }

    /// Loads a configuration as a server's status prints it. Only the parts that affect routing are read, so
    /// the receivers have no integrations.
    package func loadRouting(shown bytes: [UInt8]) throws(ConfigError) -> Configuration<Integration> {
        let routing: YAMLDocument = try YAMLReader.read(bytes).routing
        return try load(routing, ConfigSources(bytes, directory: "."), hiding: ConfidentialVariables())
    }

    private func load(
        _ joined: YAMLDocument, _ sources: ConfigSources, hiding variables: ConfidentialVariables
    ) throws(ConfigError) -> Configuration<Integration> {
        let added = AddedEntries(joined, sources)
        var decoding = Decoding(joined, environment: environment)
        do throws(ConfigError) {
            var document = try decode(decoding, added)
            if !sources.added.isEmpty,
                let resolved = added.resolvingPaths(in: joined, printed: section.print(document))
            {
                decoding = Decoding(resolved, environment: environment)
                document = try decode(decoding, added)
            }
            document.resolvePaths(in: sources.directory)
            let route = try route(of: document)
            return try configuration(of: &document, route, sources, decoding, hiding: variables)
        } catch {
            let located = ErrorLocation.found(of: error, in: decoding)
            throw RotationOwners(decoding.document).named(in: located).hiding(decoding.secrets)
        }
    }

    private func decode(_ decoding: Decoding, _ added: AddedEntries) throws(ConfigError) -> DocumentSettings {
        var document = section.zero
        document.added = added
        if let root = decoding.document.root {
            _ = try decoding.decode(root, into: &document, as: section.type)
        }
        if let error = decoding.typeErrorList { throw error }
        return document
    }

    private func route(of document: DocumentSettings) throws(ConfigError) -> Route {
        guard let root = document.route else { throw ConfigError("no route provided in config") }
        let path = ConfigPath().key("route")
        if root.continues {
            throw ConfigError("cannot have continue in root route", at: path.key("continue"))
        }
        let steps = document.stepsByReceiver
        return try DocumentSettings.within(path) { () throws(ConfigError) in
            try root.route(below: nil, steps: steps)
        }
    }

    private func configuration(
        of document: inout DocumentSettings, _ route: Route, _ sources: ConfigSources, _ decoding: Decoding,
        hiding variables: ConfidentialVariables
    ) throws(ConfigError) -> Configuration<Integration> {
        let intervals = (document.muteTimeIntervals + document.timeIntervals).map(\.interval)
        let schedules = document.schedules(intervals)
        let references = document.receivers.map(receiver)
        var rules: [InhibitRule] = []
        for (index, rule) in document.inhibitRules.enumerated() {
            let path = ConfigPath().key("inhibit_rules").index(index)
            rules.append(
                try DocumentSettings.within(path) { () throws(ConfigError) in try rule.rule() })
        }
        var settings = Settings(
            resolveTimeout: (document.global ?? .standard).resolveTimeout, route: route, inhibitRules: rules,
            timeIntervals: intervals,
            receivers: references)
        settings.schedules = schedules
        settings.receiversByUser = try document.receiversByUser()
        settings.silencePolicy = document.silencePolicy
        settings.heartbeats = document.heartbeats.map(\.heartbeat)
        settings.receiversWithUser = Set(document.receivers.lazy.filter { !$0.user.isEmpty }.map(\.name))
        settings.stepsByReceiver = document.stepsByReceiver
        var used = Set<String>(minimumCapacity: references.count)
        for top in [route] + settings.implicitRoutes {
            Self.collectReceivers(of: top, schedules, into: &used)
        }
        used.formUnion(references.reachedByHandovers(of: schedules).map(\.name))
        var usedInOrder: [String] = []
        for index in references.indices where used.contains(references[index].name) {
            document.receivers[index].completeForUse()
            usedInOrder.append(references[index].name)
        }
        let receivers = references.indices.map { index in
            ConfiguredReceiver(
                name: references[index].name, integrations: references[index].integrations,
                entries: document.receivers[index].entries(in: catalogue.building), kinds: catalogue.kinds)
        }
        let locations = SourceLocations(decoding.document)
        let unused = document.added.unused(document.receivers, used: used, locations)
        return Configuration(
            settings: settings, receivers: receivers,
            usedReceivers: usedInOrder,
            templates: document.templates,
            printed: LazyValue { [document] in printed(document, hiding: variables) },
            source: sources.content, warnings: decoding.warnings + unused.map(\.logLine),
            statusWarnings: unused.map(\.sentence),
            tracing: document.tracing.endpoint.isEmpty ? nil : document.tracing,
            declaredSecrets: decoding.secrets,
            maskedValues: LazyValue { [document, declared = decoding.secrets] in
                var mask: PrintMask = PrintMask(variables)
                eachPart(of: document) { _ = mask.masked($0, in: $1) }
                return declared + variables.values + mask.named
            },
            written: WrittenConfiguration(
                document: document, locations: locations, sources: sources,
                ownKeys: decoding.ownKeys,
                templates: LazyValue { [section, document] in
                    section.templates(of: document, includingPlainText: false)
                },
                section: section))
    }

    /// A receiver as the engine sees it.
    private func receiver(_ written: ReceiverSettings) -> Receiver {
        Receiver(
            name: written.name,
            labels: LabelSet(written.labels.map { Label($0.key, $0.value) }),
            integrations: written.references(in: catalogue.building))
    }

    private func printed(_ document: DocumentSettings, hiding variables: ConfidentialVariables) -> String {
        var mask: PrintMask = PrintMask(variables)
        var whole: String = ""
        eachPart(of: document) { whole += YAMLEmitter.text(of: mask.masked($0, in: $1)) }
        return whole
    }

    /// Prints the document in parts. Receivers make up most of a large document, so they are printed one at a
    /// time.
    private func eachPart(of document: DocumentSettings, _ visit: (YAMLOutput, SecretScope) -> Void) {
        var outline = document
        outline.receivers = Array(document.receivers.prefix(1))
        guard case .fields(let entries) = section.print(outline) else {
            preconditionFailure("A section is printed as its fields.")
        }
        for entry in entries {
            visit(.fields([entry]), .document)
            guard entry.key == "receivers", document.receivers.count > 1 else { continue }
            // List items are not indented below their key, so each further receiver can be printed as a
            // top-level list with one item, and appended.
            let receiver = ReceiverSettings.section(catalogue)
            for each in document.receivers.dropFirst() { visit(.list([receiver.print(each)]), .receivers) }
        }
    }

    private static func collectReceivers(
        of route: Route, _ schedules: [Schedule], into names: inout Set<String>
    ) {
        names.formUnion(route.receiverNames(schedules))
        for child in route.children { collectReceivers(of: child, schedules, into: &names) }
    }
}

extension DocumentSettings {
    fileprivate var stepsByReceiver: [String: [EscalationStep]] {
        Dictionary(receivers.lazy.filter { !$0.escalation.isEmpty }.map { ($0.name, $0.escalation) }) {
            first, _ in first
        }
    }
}
