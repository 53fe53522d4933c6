internal import AMModel
internal import AMText

/// Records which receivers and template patterns come from files of `--config.dir`. Their file paths are
/// relative to that directory, except that paths inherited from `global` are relative to the directory of the
/// main file.
struct AddedEntries: Sendable {
    private(set) var directory = ""
    private(set) var mainDirectory = ""
    /// Positions in `receivers`.
    private(set) var receivers: Set<Int> = []
    /// Positions in `templates`.
    private(set) var templates: Set<Int> = []

    init() {}

    init(_ document: YAMLDocument, _ sources: ConfigSources) {
        guard !sources.added.isEmpty else { return }
        (directory, mainDirectory) = (sources.additions.directory, sources.directory)
        func positions(_ key: String) -> Set<Int> {
            guard let list = SourceLocations(document).node(at: ConfigPath().key(key)) else { return [] }
            let entries = document.nodes[Int(list)].children
            return Set(entries.indices.filter { document.nodes[Int(entries[$0])].file != sources.main.path })
        }
        (receivers, templates) = (positions("receivers"), positions("templates"))
    }

    /// Resolves the relative paths in added files against their directory. Returns nil if no path changes.
    /// - Parameter printed: The document after decoding. It is used to distinguish settings such as
    ///   `password_file`, which are paths, from user-defined keys such as a label `log_file`.
    func resolvingPaths(in document: YAMLDocument, printed: YAMLOutput) -> YAMLDocument? {
        let locations = SourceLocations(document)
        var found: Set<Int32> = []
        printed.eachField { entry, path in
            guard entry.key.hasSuffix("_file") || entry.key == "files", let index = locations.node(at: path)
            else { return }
            let elements = document.nodes[Int(index)].children.indices
            found.formUnion([index] + elements.compactMap { locations.node(at: path.index($0)) })
        }
        var resolved: YAMLDocument?
        for index in found.sorted() {
            let node = document.nodes[Int(index)]
            guard node.kind == .scalar, !node.isNull, node.file != document.nodes[0].file else { continue }
            let path = FilePath.join(directory, node.value)
            guard path != node.value else { continue }
            if resolved == nil { resolved = document }
            resolved?.nodes[Int(index)].value = path
        }
        return resolved
    }

    /// Returns the receivers of `--config.dir` that nothing refers to. Such a receiver may be misspelled: it
    /// was meant to replace a name-only receiver of the main file, which now notifies nobody.
    func unused(_ all: [ReceiverSettings], used: Set<String>, _ locations: SourceLocations)
        -> [UnusedReceiver]
    {
        receivers.sorted().filter { !used.contains(all[$0].name) }.compactMap { index in
            locations.location(of: ConfigPath().key("receivers").index(index)).map {
                UnusedReceiver(name: all[index].name, location: $0)
            }
        }
    }
}

/// A receiver of `--config.dir` that no route, step or rotation names.
struct UnusedReceiver: Sendable {
    let name: String
    let location: SourceLocation

    var sentence: String {
        "No route, escalation step or rotation names the receiver \(Quote.quote(name)) (\(location.shortText))."
    }

    var logLine: LogLine {
        LogLine(
            .warn, "No route, escalation step or rotation names a receiver of --config.dir",
            component: "configuration",
            [
                LogField("receiver", name), LogField("file", location.file ?? ""),
                LogField("line", .int(location.line)),
            ])
    }
}
