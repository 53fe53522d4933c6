internal import AMConfig
internal import AMTemplate
internal import AMText

/// A function, field or built-in template that a user's template needs, and that Alertmanager lacks.
struct OwnName: Sendable, Hashable {
    let kind: TemplateNames.Use.Kind
    let name: String
    let location: SourceLocation
}

/// Finds the functions, fields and built-in templates in a user's templates that only AMServer has.
/// Alertmanager would load most such configurations, but then fail to render each notification.
struct OwnNameCheck {
    private static let ownFields = Set(
        [TemplateData.type, TemplateAlert.type, TemplateAlert.listType].flatMap { type -> [String] in
            type.fields.map(\.name) + type.methods.map(\.name)
        }
    ).subtracting(AlertmanagerNames.fields)

    /// Names that return maps with user-defined keys: `.Annotations.Summary` is not our field `.Summary`.
    private static let mapSources: Set<String> = [
        "Labels", "Annotations", "GroupLabels", "CommonLabels", "CommonAnnotations", "RouteLabels", "Remove",
        "dict",
    ]

    private let builtIn: TemplateSet
    private var definedInFiles: Set<String> = []
    /// The names used by each template, with a function that converts a position in it to a source location.
    private var texts: [(names: TemplateNames, locate: (Int) -> SourceLocation)] = []

    /// Skips templates that cannot be parsed. `TemplateCheck` and `TemplateLoading` report them.
    /// - Parameter secrets: The contents of files such as `url_file`, each with the location of its setting.
    init<Integration>(
        _ configuration: Configuration<Integration>, files: [(path: String, text: String)],
        secrets: [(text: String, location: SourceLocation)], zones: ZoneDatabase
    ) {
        builtIn = BuiltInTemplates.set(zones: zones)
        for (text, location) in Self.writtenTemplates(of: configuration) + secrets {
            guard let names = try? TemplateNames(in: text, functions: builtIn.functions) else { continue }
            texts.append((names, { _ in location }))
        }
        for (path, text) in files {
            guard let names = try? TemplateNames(in: text, functions: builtIn.functions) else { continue }
            let source = TemplateSource(name: path, bytes: Array(text.utf8))
            let locate = { (position: Int) -> SourceLocation in
                let (line, column) = source.location(of: position)
                return SourceLocation(file: path, line: line, column: column + 1)
            }
            definedInFiles.formUnion(names.defined)
            texts.append((names, locate))
        }
    }

    /// The extensions in use, sorted by source location.
    var found: [OwnName] {
        let ownTemplates = Set(builtIn.definedNames).subtracting(AlertmanagerNames.templates).subtracting(
            definedInFiles)
        var arguments: [String: Set<TemplateNames.Origin>] = [:]
        for (names, _) in texts {
            for call in names.uses where call.kind == .template {
                arguments[call.name, default: []].formUnion(names.origins(of: call))
            }
        }
        let calledWithMaps = Set(arguments.filter { $0.value.allSatisfy { Self.isMap($0, []) } }.keys)
        var found: Set<OwnName> = []
        for (names, locate) in texts {
            for use in names.uses {
                let isOwn =
                    switch use.kind {
                    case .function: !AlertmanagerNames.functions.contains(use.name)
                    case .field:
                        Self.ownFields.contains(use.name)
                            && !names.origins(of: use).allSatisfy { Self.isMap($0, calledWithMaps) }
                    case .template: ownTemplates.contains(use.name) && !names.defined.contains(use.name)
                    }
                if isOwn {
                    found.insert(OwnName(kind: use.kind, name: use.name, location: locate(use.position)))
                }
            }
        }
        return found.sorted { ($0.location, $0.name) < ($1.location, $1.name) }
    }

    private static func isMap(_ origin: TemplateNames.Origin, _ calledWithMaps: Set<String>) -> Bool {
        switch origin {
        case .result(let name): mapSources.contains(name)
        case .argument(let template): calledWithMaps.contains(template)
        case .other: false
        }
    }

    /// Returns the templates that the user wrote. Default values are excluded, because Alertmanager has its
    /// own.
    private static func writtenTemplates<Integration>(
        of configuration: Configuration<Integration>
    ) -> [(text: String, location: SourceLocation)] {
        let locations = configuration.locations
        let templates = configuration.templateTexts
        // If the file has nothing at a template's path, search the file for the template's text. The setting
        // may be inherited from `global`, or be an email header whose name is written in another case.
        let elsewhere = locations.paths(ofTexts: Set(templates.map(\.text)))
        return templates.compactMap { template in
            let location =
                locations.location(of: template.path)
                ?? elsewhere[template.text].flatMap(locations.location(of:))
            return location.map { (template.text, $0) }
        }
    }
}
