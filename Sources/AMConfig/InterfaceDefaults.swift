internal import AMModel
package import AMText

/// The file of `--web.ui-defaults`. The server only checks it and passes it to the web interface as JSON,
/// with keys in camel case and durations in seconds.
package enum InterfaceDefaults {
    private typealias Setting = FieldType<JSONValue>

    /// - Throws: What is wrong, with its line.
    package static func read(path: String, files: FileAccess, zones: ZoneDatabase) throws(ConfigError)
        -> JSONValue
    {
        try read(try files.bytes(of: path), zones: zones)
    }

    package static func read(_ bytes: [UInt8], zones: ZoneDatabase) throws(ConfigError) -> JSONValue {
        let members = try file.read(bytes, environment: DecodingEnvironment(dialect: .fallback, zones: zones))
        var names: Set<String> = []
        for name in (members["views"]?.array ?? []).compactMap({ $0["name"]?.string }) {
            guard names.insert(name).inserted else {
                throw ConfigError("two views are named \(Quote.quote(name))")
            }
        }
        if let start = members["startView"]?.string, !names.contains(start) {
            throw ConfigError("start_view: no view is named \(Quote.quote(start))")
        }
        return object(members)
    }

    private static let file = section(
        "ui-defaults",
        [
            "theme": choice("system", "light", "dark", "contrast"),
            "density": choice("normal", "dense"),
            "times": choice("relative", "absolute"),
            "time_zone": timeZone,
            "clock": choice("12h", "24h"),
            "first_day_of_week": choice("monday", "saturday", "sunday"),
            "refresh": choice("live", "10s", "30s", "1m", "off"),
            "keyboard_shortcuts": setting(.bool, "true or false") { isOn, _ in .bool(isOn) },
            "severity_label": text,
            "severities": list(text),
            "severity_colors": colors,
            "columns": list(text),
            "hidden_labels": list(text),
            "first_labels": list(text),
            "filter": text,
            "narrow_labels": list(text),
            "silence_duration": duration,
            "silence_warning_count": count,
            "ack_duration": duration,
            "comment_templates": list(text),
            "ticket_links": list(ticketLink),
            "watchdog": text,
            "board_label": text,
            "views": list(view),
            "start_view": text,
        ])

    private static let view = mapping(
        "view", required: ["name"],
        [
            "name": text, "filter": text, "layout": choice("groups", "table"),
            "sort": choice("severity", "age", "name", "update", "count"), "group_by": list(text),
        ])

    private static let ticketLink = mapping(
        "ticket link", required: ["pattern", "url"],
        [
            "pattern": string("a regular expression") { text, _ in (try? Regexp(text)) != nil },
            "url": string("an http or https URL") { text, _ in
                ["http://", "https://"].contains(where: text.hasPrefix)
            },
        ])

    // MARK: Kinds of values

    private static let text = string("a text") { _, _ in true }

    private static let timeZone = string("local, UTC or a time zone such as Europe/Berlin") {
        name, decoding in
        name == "local"
            || !["", "Local"].contains(name) && (try? decoding.environment.zones.zone(named: name)) != nil
    }

    private static let duration = setting(.string, "a duration such as 30m or 2h") { text, _ in
        guard let duration = try? GoDuration.parsePrometheus(text), duration >= .seconds(1) else {
            return nil
        }
        return .number(String(duration.nanoseconds / 1_000_000_000))
    }

    private static let count = setting(.int, "a positive number") { number, _ in
        number > 0 ? .number(String(number)) : nil
    }

    private static let color = string("a colour such as \"#cc3311\"") { text, _ in
        text.utf8.count == 7 && text.hasPrefix("#") && text.dropFirst().allSatisfy(\.isHexDigit)
    }

    /// An unquoted colour such as `#cc3311` is a YAML comment, so the value is null. Such values are
    /// rejected.
    private static let colors = setting(.map(color), "colours in quotes, such as \"#cc3311\"") { colors, _ in
        colors.values.contains(.null) ? nil : object(colors)
    }

    private static func choice(_ choices: String...) -> Setting {
        string("one of " + choices.joined(separator: ", ")) { text, _ in choices.contains(text) }
    }

    private static func string(_ expected: String, _ isValid: @escaping @Sendable (String, Decoding) -> Bool)
        -> Setting
    {
        setting(.string, expected) { isValid($0, $1) ? .string($0) : nil }
    }

    private static func list(_ element: Setting) -> Setting {
        setting(.list(element), "a list without empty entries") { elements, _ in
            elements.contains(.null) ? nil : .array(elements)
        }
    }

    private static func mapping(_ name: String, required: [String], _ keys: KeyValuePairs<String, Setting>)
        -> Setting
    {
        setting(section(name, keys).type, "a \(name) with \(required.joined(separator: " and "))") {
            members, _ in
            required.allSatisfy { members[$0]?.string?.isEmpty == false } ? object(members) : nil
        }
    }

    /// Decodes as another type and converts the value; `convert` returns nil if it is not as `expected`.
    private static func setting<Value>(
        _ type: FieldType<Value>, _ expected: String,
        _ convert: @escaping @Sendable (Value, Decoding) -> JSONValue?
    ) -> Setting {
        Setting(
            name: type.name, zero: .null, isEmpty: \.isNull, print: { _ in .null },
            decode: { (index, json, decoding) throws(ConfigError) in
                var value = type.zero
                let isClean = try decoding.isClean { () throws(ConfigError) in
                    _ = try decoding.decode(index, into: &value, as: type)
                }
                guard isClean else { return false }
                guard let converted = convert(value, decoding) else {
                    let node = decoding.node(index)
                    let found = node.kind == .scalar ? ", not " + Quote.quote(node.value) : ""
                    throw ConfigError("line \(SourceLocation(node).line): expected \(expected)\(found)")
                }
                json = converted
                return true
            })
    }

    private static func section(_ name: String, _ keys: KeyValuePairs<String, Setting>) -> Section<
        [String: JSONValue]
    > {
        let fields = keys.map { key, setting in
            let words = key.split(separator: "_")
            let member = words.dropFirst().reduce(String(words[0])) {
                "\($0)\($1.prefix(1).uppercased())\($1.dropFirst())"
            }
            return Field<[String: JSONValue]>(key, \.[member], .optional(setting))
        }
        return .bare(name, zero: [:], fields: fields)
    }

    private static func object(_ members: [String: JSONValue]) -> JSONValue {
        .object(members.sorted { $0.key < $1.key }.map { ($0.key, $0.value) })
    }
}
