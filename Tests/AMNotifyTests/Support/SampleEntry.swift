import AMConfig
import AMCore
import AMNotify
import AMTesting
import AMText
import Testing

/// An entry of one integration with the `global` section that it needs, for the tests of all integrations.
struct SampleEntry: Sendable, CustomStringConvertible {
    /// The text that every secret of an example contains.
    static let mark = "MARK"

    let kind: String
    private var global = YAMLValue.map([])
    private var settings: YAMLValue

    /// - Parameter settings: A YAML mapping, in braces.
    init(_ kind: String, _ settings: String) throws {
        self.kind = kind
        self.settings = try #require(YAMLValue.reading(settings))
    }

    /// The first entry of each kind's file in `examples/integrations`, once with its secrets in files and once
    /// with inline secrets. `content(of:)` gives the files.
    /// - Throws: An error if a kind of the catalogue has no example.
    static func examples() throws -> [SampleEntry] { try readExamples.get() }

    /// The same entries, only with their secrets in files.
    static func examplesWithFiles() throws -> [SampleEntry] {
        try IntegrationCatalogue.known.names.map { try SampleEntry(exampleOf: $0, hasInlineSecrets: false) }
    }

    private static let readExamples = Result<[SampleEntry], any Error> {
        try IntegrationCatalogue.known.names.flatMap { kind in
            try [false, true].map { try SampleEntry(exampleOf: kind, hasInlineSecrets: $0) }
        }
    }

    private init(exampleOf kind: String, hasInlineSecrets: Bool) throws {
        let text = try VectorFile.text("../../examples/integrations/\(kind).yml")
        let file = try #require(YAMLValue.reading(text)).withSecrets(areInline: hasInlineSecrets)
        self.kind = kind
        global = file["global"] ?? .map([])
        settings = try #require(file["receivers"]?.first?["\(kind)_configs"]?.first)
        // This example gets its keys from the machine.
        if kind == "sns" {
            settings = try setting(
                "sigv4: {region: eu-central-1, access_key: AK, secret_key: MARK-secret-key}"
            ).settings
        }
    }

    /// The content of a file that an example names.
    static func content(of path: String) -> String {
        path == "/url" ? "https://far/\(mark)-in-the-path" : "\(mark)-in-file"
    }

    /// Returns the entry with settings such as `title: a, message: b` added or replaced.
    func setting(_ keys: String) throws -> SampleEntry {
        let added = try #require(YAMLValue.reading("{\(keys)}")).pairs
        var copy = self
        copy.settings = .map(settings.pairs.filter { old in !added.contains { $0.key == old.key } } + added)
        return copy
    }

    /// Returns the entry without these settings, which are added to `global` instead.
    func inheriting(_ keys: String) throws -> SampleEntry {
        let added: [YAMLValue.Pair] = try #require(YAMLValue.reading("{\(keys)}")).pairs
        var copy: SampleEntry = self
        copy.settings = .map(settings.pairs.filter { old in !added.contains { $0.key == old.key } })
        copy.global = .map(global.pairs + added)
        return copy
    }

    func load() throws -> Configuration<any Integration> {
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        return try ConfigurationLoader(catalogue: .known, environment: environment)
            .load(Array(description.utf8), directory: "/")
    }

    /// A configuration whose only receiver has this entry.
    var description: String {
        func map(_ pairs: KeyValuePairs<String, YAMLValue>) -> YAMLValue {
            .map(pairs.map { YAMLValue.Pair(.text($0.key), $0.value) })
        }
        let receiver = map(["name": .text("a"), "\(kind)_configs": .list([settings])])
        let file = map([
            "global": global, "route": map(["receiver": .text("a")]), "receivers": .list([receiver]),
        ])
        return YAMLEmitter.text(of: file.printed)
    }
}

extension YAMLValue {
    fileprivate var pairs: [Pair] { if case .map(let pairs) = self { pairs } else { [] } }
    fileprivate var first: YAMLValue? { if case .list(let values) = self { values.first } else { nil } }
    fileprivate subscript(key: String) -> YAMLValue? { pairs.first { $0.key == .text(key) }?.value }

    /// Points each `KEY_file` at a file of `SampleEntry.content(of:)`, or replaces it by `KEY` with that content.
    fileprivate func withSecrets(areInline: Bool) -> YAMLValue {
        if case .list(let values) = self { return .list(values.map { $0.withSecrets(areInline: areInline) }) }
        guard case .map(let pairs) = self else { return self }
        return .map(
            pairs.map { pair in
                guard case .text(let key) = pair.key, key.hasSuffix("_file") else {
                    return Pair(pair.key, pair.value.withSecrets(areInline: areInline))
                }
                let path = key.hasSuffix("url_file") ? "/url" : "/secret"
                guard areInline else { return Pair(pair.key, .text(path)) }
                return Pair(.text(String(key.dropLast("_file".count))), .text(SampleEntry.content(of: path)))
            })
    }
}
