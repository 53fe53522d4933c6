internal import AMConfig
internal import AMModel
internal import AMText

/// Finds templates that use `.GroupLabels.name` on a route that does not group by `name`, so the value is
/// empty.
struct GroupLabelCheck {
    private let outlines: [String: TemplateOutline]

    /// - Parameter files: The contents of the template files, used to follow calls to the templates they
    ///   define.
    init(files: [String]) {
        outlines = files.reduce(into: [:]) { all, text in
            all.merge(TemplateOutline.definitions(in: text)) { $1 }
        }
    }

    /// A route and its `group_by`. `names` is nil if the route groups by all labels.
    private struct RouteGrouping {
        var path: ConfigPath
        var names: [String]?
    }

    /// Returns one finding for each template and each label that it uses although a route does not group by
    /// it.
    func findings<Integration>(_ configuration: Configuration<Integration>) -> [ReviewFinding] {
        var routes: [String: [RouteGrouping]] = [:]
        var byPath: [ConfigPath: RouteGrouping] = [:]
        for (path, route) in configuration.routesWithPaths {
            let names: [String]? = if case .names(let names) = route.groupBy { names } else { nil }
            let grouping = RouteGrouping(path: path, names: names)
            for name in route.receiverNames(configuration.settings.schedules) {
                routes[name, default: []].append(grouping)
            }
            byPath[path] = grouping
        }
        var labels: [String: [String]] = [:]
        var findings: [ReviewFinding] = []
        for template in configuration.templateTexts where template.text.contains("{{") {
            let wanted = labels[template.text] ?? self.labels(of: template.text)
            labels[template.text] = wanted
            guard !wanted.isEmpty else { continue }
            let groupings =
                Self.groupings(of: template.path, configuration, routes)
                ?? byPath[ConfigPath(template.path.steps.dropLast(2))].map { [$0] } ?? []
            for label in wanted {
                let without = groupings.filter { !($0.names?.contains(label) ?? true) }
                guard let first = without.first else { continue }
                let line = configuration.locations.nearest(to: first.path).map { " (\($0.shortText))" }
                findings.append(
                    Self.finding(
                        template, label, route: "\(first.path)\(line ?? "")", others: without.count - 1,
                        isEverywhere: without.count == groupings.count))
            }
        }
        return findings
    }

    /// Returns the routes that lead to the receiver whose template is at `path`.
    /// - Returns: Nil if the template is one of a route's `labels`. The caller then checks only that route,
    ///   and not the child routes that inherit the label.
    private static func groupings<Integration>(
        of path: ConfigPath, _ configuration: Configuration<Integration>, _ routes: [String: [RouteGrouping]]
    ) -> [RouteGrouping]? {
        guard path.steps.count > 1, path.steps[0] == .key("receivers"),
            case .index(let index) = path.steps[1],
            configuration.receivers.indices.contains(index)
        else { return nil }
        return routes[configuration.receivers[index].name] ?? []
    }

    private static func finding(
        _ template: ConfiguredTemplate, _ label: String, route: String, others: Int, isEverywhere: Bool
    ) -> ReviewFinding {
        let subject = others == 0 ? "\(route) does" : "\(route) and \(others) more do"
        return ReviewFinding(
            isEverywhere ? .warning : .note, "template-label-not-grouped", at: template.path,
            "\(template.path) asks for .GroupLabels.\(label), but \(subject) not group by it: "
                + "it is empty there",
            suggestion: "Add \(label) to group_by, or ask for .CommonLabels.\(label), which is set if all "
                + "alerts of the group agree on it.")
    }

    /// Returns the sorted group labels that a template, or one that it calls, uses unconditionally.
    private func labels(of text: String) -> [String] {
        var wanted: Set<String> = []
        var guarded: Set<String> = []
        var seen: Set<String> = []
        var waiting = [TemplateOutline(of: text)]
        while let outline = waiting.popLast() {
            wanted.formUnion(outline.groupLabels)
            guarded.formUnion(outline.guardedLabels)
            for name in outline.calls.sorted() where seen.insert(name).inserted {
                if let next = outlines[name] { waiting.append(next) }
            }
        }
        return wanted.subtracting(guarded).sorted()
    }
}
