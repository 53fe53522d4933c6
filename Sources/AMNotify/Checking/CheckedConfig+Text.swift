internal import AMConfig
internal import AMModel
internal import AMTemplate
internal import AMText

extension CheckedConfig {
    /// What `amtool check-config` prints for the file. It is identical to the output of Alertmanager's
    /// amtool.
    /// Source: cli/check_config.go CheckConfig.
    package var report: String {
        guard let found else {
            return "Checking '\(path)'  \(rejection.map { "FAILED: " + $0.text } ?? "SUCCESS")\n\n"
        }
        var text = """
            Checking '\(path)'  SUCCESS
            Found:
             - global config
             - route
             - \(found.inhibitRules) inhibit rules
             - \(found.receivers) receivers
             - \(found.templates) templates

            """
        if found.templates > 0 {
            text += templatesError.map { "  FAILED: \($0)\n" } ?? "  SUCCESS\n"
        }
        return text + "\n"
    }

    /// The findings with their source locations, followed by a table of when each route notifies.
    package var explanation: String {
        var text = ""
        for finding in findings {
            text += line(finding.location, finding.severity, finding.message, code: finding.code)
            if !finding.suggestion.isEmpty { text += "    \(finding.suggestion)\n" }
        }
        if rejection != nil { return text + "\n" }
        if findings.isEmpty { text = "No findings.\n" }
        return text + "\n" + (routes.isEmpty ? "" : timetables + "\n")
    }

    private func line(
        _ location: SourceLocation?, _ severity: ReviewFinding.Severity, _ message: String, code: String
    ) -> String {
        let position = location.map { ":\($0.line):\($0.column)" } ?? ""
        return "\(location?.file ?? path)\(position): \(severity.name): \(message) [\(code)]\n"
    }

    /// When the routes send notifications. Routes with the same times share a line.
    private var timetables: String {
        var groups: [(timetable: Timetable, routes: [RouteTimetable])] = []
        var groupIndexes: [Timetable: Int] = [:]
        for route in routes {
            if let index = groupIndexes[route.timetable] {
                groups[index].routes.append(route)
            } else {
                groupIndexes[route.timetable] = groups.count
                groups.append((route.timetable, [route]))
            }
        }
        var text = "Timetable:\n"
        for group in groups {
            let named = group.routes.prefix(3).map { route in
                "\(route.path)" + (route.location.map { " (\($0.shortText))" } ?? "")
            }
            let more = group.routes.count - named.count
            let names = named.joined(separator: ", ") + (more > 0 ? " and \(more) more" : "")
            text += " - \(group.timetable.description): \(names)\n"
        }
        return text
    }

    /// Lists the inputs that Alertmanager would ignore, the keys it would reject, and the template names it
    /// lacks.
    package var incompatibilities: String {
        var text = ""
        func add(_ location: SourceLocation, _ message: String) {
            text += "\(location.file ?? path):\(location.line):\(location.column): \(message)\n"
        }
        for input in ownInputs { add(input.location, input.reason) }
        for key in ownKeys { add(key.location, "Alertmanager refuses this: \(key.reason)") }
        for own in ownNames {
            let name = "\(own.kind.rawValue) \(Quote.quote(own.name))"
            add(own.location, "Alertmanager cannot render this: it has no \(name)")
        }
        return text.isEmpty ? "" : text + "\n"
    }
}
