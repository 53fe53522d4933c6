import AMClient
import AMConfig
import AMCore
import AMNotify
import AMText

extension ToolCommand {
    static var configDiff: ToolCommand {
        leaf(
            "diff",
            """
            Compare two configurations: show what the new one changes for the shifts of on-call receivers \
            and for alerts (those of a file, those of the server, or else examples made for each route). Exit \
            codes: 0 if nothing changes, 1 if something does, 2 if a file cannot be read.
            """,
            flags: [
                // The parser reads a lone dash as an empty value; here it means standard input.
                .value(
                    "alerts", \.alertsFile,
                    help: "A file with a response of GET /api/v2/alerts. -: standard input."
                ) { $0.isEmpty ? "-" : $0 }.placeholder("<filename>"),
                .toggle(
                    "live", \.asksServer, default: true,
                    help: "Use the alerts and overrides of the server, if one is configured."),
                .value(
                    "config.old-dir", \.oldConfigDirectory,
                    help: "The --config.dir of the current configuration, if it has another. Empty: none."
                ) { $0 }.placeholder("DIR"),
                .value(
                    "replay", \.replaySpan,
                    help: "Play this much of the server's history through both, and count notifications."
                ) { $0 }.placeholder("DURATION"),
                .value(
                    "replay-file", \.replayFile,
                    help: "Play an export of the history (format=ndjson) instead. -: standard input."
                ) { $0.isEmpty ? "-" : $0 }.placeholder("<filename>"),
                .toggle(
                    "fail-on-unnotified", \.failsOnUnnotified,
                    help: """
                        Exit with 1 only if a replayed alert would notify nobody any more, and with 2 if records \
                        are missing.
                        """),
                DirectoryMap.flag(\.check.mappedDirectories, origin: "each configuration's directory"),
            ] + additionFlags,
            arguments: [
                .one("old", \.argument, isRequired: true, help: "The current configuration."),
                .one("new", \.secondArgument, isRequired: true, help: "The new configuration."),
            ],
            action: Tool.diffConfigs)
    }
}

// `amtool config diff`.
extension Tool {
    func diffConfigs() async throws(ToolError) {
        var before = additions
        before.directory = options.oldConfigDirectory ?? before.directory
        let map: DirectoryMap = try directoryMap(
            startingAt: [options.argument, options.secondArgument].map(FilePath.directory))
        let old: ComparedConfiguration = try side(options.argument, before, map)
        let new: ComparedConfiguration = try side(options.secondArgument, additions, map)
        warnOfUnreadTemplates(old, new)
        let labels: [LabelSet]
        let origin: ConfigDifference.Origin
        if !options.alertsFile.isEmpty {
            labels = try dumpedLabels(options.alertsFile)
            origin = .file
        } else if options.asksServer && !options.url.isEmpty {
            labels = try await liveLabels()
            origin = .server
        } else {
            labels = SampleAlerts([old.settings, new.settings]).all
            origin = .samples
        }
        let replay = try await replay(old.settings, new.settings)
        let overrides: ServerOverrides? = await serverOverrides(old.settings, new.settings)
        let difference = ConfigDifference(old, new, labels, from: origin, overrides, at: system.now())
        if options.output == .json {
            var json = difference.json
            if let replay { json.object("replay", replay.json) }
            write(OutputFormats.line(json))
        } else {
            let played = replay.map { "\n" + $0.text(formats, in: system.zones().local) }
            write(difference.text(formats) + (played ?? ""), isPainted: true)
        }
        if options.failsOnUnnotified, let replay { return try replay.checkAsGate() }
        if !difference.isSame { throw ToolError("", hasBlankLine: false, code: 1) }
    }

    private func side(
        _ path: String, _ additions: ConfigAdditions, _ map: DirectoryMap
    ) throws(ToolError) -> ComparedConfiguration {
        let loader = ConfigurationLoader<any Integration>(catalogue: .known, environment: decoding)
        let configuration: Configuration<any Integration>
        do throws(ConfigError) {
            configuration = try loader.load(path: path, adding: additions, files: system.files)
                .mappingTemplates(map.starting(at: FilePath.directory(of: path)))
        } catch {
            let lines = error.locatedLines(in: path).joined(separator: "\n")
            throw ToolError(lines, hasBlankLine: false, code: 2)
        }
        for line in configuration.warnings { log(line) }
        do throws(FileAccess.Failure) {
            return try ComparedConfiguration(
                path, addedDirectory: additions.directory, configuration, system.files)
        } catch {
            throw ToolError("\(path): \(error.text)", hasBlankLine: false, code: 2)
        }
    }

    /// Names each pattern for which neither side has a file. If only one side has none, the report lists the
    /// files as added or removed.
    private func warnOfUnreadTemplates(_ old: ComparedConfiguration, _ new: ComparedConfiguration) {
        let patterns: [(text: String, hasFiles: Bool)] = old.patterns + new.patterns
        var skipped: Set<String> = Set(patterns.filter(\.hasFiles).map(\.text))
        for pattern in patterns.map(\.text) where skipped.insert(pattern).inserted {
            let advice: String = pattern.hasPrefix("/") ? " See --map-dir." : ""
            warn(
                "Warning: no file matches \(Quote.quote(pattern)) on either side, "
                    + "so its templates were not compared.\(advice)")
        }
    }

    private func liveLabels() async throws(ToolError) -> [LabelSet] {
        do throws(ToolError) {
            let client = try await client()
            let alerts = try await ask { () async throws(ClientError) in
                try await client.alerts(AlertQuery())
            }
            return alerts.map { LabelSet($0.labels.pairs.map { Label($0.name, $0.value) }) }
        } catch {
            throw ToolError(error.text, hasBlankLine: error.hasBlankLine, code: 2)
        }
    }

    /// The label sets in a saved response of the server.
    private func dumpedLabels(_ path: String) throws(ToolError) -> [LabelSet] {
        let bytes: [UInt8]
        do throws(ToolError) {
            bytes = try system.text(of: path == "-" ? ToolEnvironment.standardInputPath : path)
        } catch {
            throw ToolError(error.text, code: 2)
        }
        let json: JSONValue
        do throws(JSONError) {
            json = try JSONValue(parsing: bytes)
        } catch {
            throw ToolError("\(path): \(error.text)", code: 2)
        }
        guard let all = json.array else {
            throw ToolError("\(path): not a list of alerts, as GET /api/v2/alerts answers it", code: 2)
        }
        var sets: [LabelSet] = []
        for (index, alert) in all.enumerated() {
            guard let members = alert["labels"]?.object else {
                throw ToolError("\(path): element \(index) has no labels", code: 2)
            }
            var labels: [Label] = []
            for (name, value) in members {
                guard let text = value.string else {
                    throw ToolError("\(path): element \(index): the label \(name) is not a string", code: 2)
                }
                labels.append(Label(name, text))
            }
            sets.append(LabelSet(labels))
        }
        return sets
    }
}
