internal import AMConfig
internal import AMModel
internal import AMTemplate
internal import AMText

extension CheckedConfig {
    /// All files as one JSON object on a line.
    /// docs/reference/configuration.md describes it.
    package static func json(_ files: [CheckedConfig]) -> [UInt8] {
        var out: [UInt8] = []
        JSONValue.object([
            ("failed", .number("\(files.count(where: \.isFailed))")), ("files", .array(files.map(\.json))),
        ]).append(to: &out)
        out.append(UInt8(ascii: "\n"))
        return out
    }

    private var json: JSONValue {
        var members: [(String, JSONValue)] = [("path", .string(path)), ("ok", .bool(!isFailed))]
        if let rejection {
            members.append(
                ("error", .object([("text", .string(rejection.text))] + Self.json(rejection.location))))
        }
        if let found {
            members.append(
                (
                    "found",
                    .object([
                        ("inhibit_rules", .number("\(found.inhibitRules)")),
                        ("receivers", .number("\(found.receivers)")),
                        ("templates", .number("\(found.templates)")),
                    ])
                ))
        }
        if let templatesError { members.append(("templates_error", .string(templatesError))) }
        members.append(("findings", .array(findings.map(Self.json))))
        members.append(("original_refuses", .array(ownKeys.map(Self.json))))
        if !ownInputs.isEmpty { members.append(("original_ignores", .array(ownInputs.map(Self.json)))) }
        if !ownNames.isEmpty { members.append(("original_lacks", .array(ownNames.map(Self.json)))) }
        members.append(("routes", .array(routes.map(Self.json))))
        return .object(members)
    }

    private static func json(_ location: SourceLocation?) -> [(String, JSONValue)] {
        guard let location else { return [] }
        let file: [(String, JSONValue)] = location.file.map { [("file", .string($0))] } ?? []
        return file + [("line", .number("\(location.line)")), ("column", .number("\(location.column)"))]
    }

    private static func json(_ finding: ReviewFinding) -> JSONValue {
        var members: [(String, JSONValue)] = [
            ("severity", .string(finding.severity.name)), ("code", .string(finding.code)),
            ("path", .string(finding.path.description)),
        ]
        members += json(finding.location)
        members.append(("message", .string(finding.message)))
        if !finding.suggestion.isEmpty { members.append(("suggestion", .string(finding.suggestion))) }
        return .object(members)
    }

    private static func json(_ key: OwnKey) -> JSONValue {
        .object(json(key.location) + [("key", .string(key.name)), ("type", .string(key.typeName))])
    }

    private static func json(_ input: OwnInput) -> JSONValue {
        .object(json(input.location) + [("kind", .string(input.kind.rawValue))])
    }

    private static func json(_ own: OwnName) -> JSONValue {
        .object(json(own.location) + [("kind", .string(own.kind.rawValue)), ("name", .string(own.name))])
    }

    private static func json(_ route: RouteTimetable) -> JSONValue {
        .object(
            [("path", .string(route.path.description)), ("receiver", .string(route.receiver))]
                + json(route.location) + [
                    ("group_wait", .string(route.timetable.first.prometheusText)),
                    ("group_interval", .string(route.timetable.change.prometheusText)),
                    ("repeat_interval", .string(route.timetable.written.prometheusText)),
                    ("effective_repeat_interval", .string(route.timetable.repetition.prometheusText)),
                ])
    }
}
