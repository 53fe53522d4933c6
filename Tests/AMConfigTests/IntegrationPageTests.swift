import AMCore
import AMNotify
import AMTesting
import AMText
import Testing

@testable import AMConfig

/// The page `docs/reference/integrations.md` and the examples that it shows.
struct IntegrationPageTests {
    private static let kinds = IntegrationCatalogue.known.kinds

    /// The keys that the page lists, by table. A row may have several.
    /// A table is named like `slack_configs` or `http_config`, with sorted keys such as `fields` and
    /// `fields[].title`.
    private static func tables() throws -> [String: [String]] {
        var tables: [String: [String]] = [:]
        var section = ""
        for line in try VectorFile.text("../../docs/reference/integrations.md").split(separator: "\n") {
            guard line.hasPrefix("| `") else { continue }
            // The keys may be followed by "(AMServer only)".
            let cell = line.dropFirst().prefix { $0 != "|" && $0 != "(" }
            let keys = cell.split { "`, ".contains($0) }.map(String.init)
            if line.hasSuffix(" | type | default | meaning |") {
                section = keys[0]
                tables[section] = []
            } else {
                tables[section]?.append(contentsOf: keys)
            }
        }
        return tables.mapValues { $0.sorted() }
    }

    /// Entries that have the key at the end of a path: each key above it holds an object, or a list of them.
    private static func entries(_ path: ArraySlice<String>) -> [String] {
        guard let key = path.first, path.count > 1 else { return path.map { "{\($0): null}" } }
        let inner = entries(path.dropFirst())
        return inner.map { "{\(key): \($0)}" } + inner.map { "{\(key): [\($0)]}" }
    }

    private static func isKnown(_ path: [String]) -> Bool {
        entries(path.dropFirst()).contains { entry in
            let file = "route: {receiver: a}\nreceivers: [{name: a, \(path[0]): [\(entry)]}]\n"
            let rejection = Loading.rejection(file)?.text ?? ""
            return !rejection.contains(" not found in type ") && !rejection.contains("cannot unmarshal")
        }
    }

    @Test func `the page names exactly the keys of each integration`() throws {
        let tables = try Self.tables()
        let shared = try #require(tables["KIND_configs"])
        let wrong = Self.kinds.filter { kind in
            let own = tables["\(kind.name)_configs", default: []].filter { !$0.contains(".") }
            let common = shared.filter { kind.name != "email" || $0 != "http_config" }
            return Set(own + common) != Set(kind.keys())
        }
        .map(\.name)
        #expect(Self.kinds.count >= 18 && wrong.isEmpty, "run make docs for \(wrong)")
    }

    @Test func `every key of an object in an integration exists`() throws {
        let paths = try Self.tables().flatMap { section, keys in
            keys.filter { $0.contains(".") }.map { key in
                [section] + key.split { ".[]".contains($0) }.map(String.init)
            }
        }
        let wrong = paths.filter { !Self.isKnown($0) }.map { $0.joined(separator: ".") }
        #expect(paths.count > 60 && wrong.isEmpty, "\(wrong.sorted())")
    }

    @Test func `the page names exactly the keys of an HTTP client`() throws {
        let tables = try Self.tables()
        #expect(tables["http_config"] == HTTPClientSettings.section.fields.map(\.key).sorted())
        #expect(tables["basic_auth"] == BasicAuthSettings.section.fields.map(\.key).sorted())
        #expect(tables["authorization"] == AuthorizationSettings.section.fields.map(\.key).sorted())
        #expect(tables["oauth2"] == OAuth2Settings.section.fields.map(\.key).sorted())
        #expect(tables["tls_config"] == TLSClientSettings.section.fields.map(\.key).sorted())
        #expect(tables["http_headers"] == HeaderSettings.section.fields.map(\.key).sorted())
    }

    @Test func `check-config accepts the example of each integration`() throws {
        let examples = try VectorFile.list("../../examples/integrations")
        #expect(examples == Self.kinds.map { $0.name + ".yml" }.sorted())
        let check = ConfigCheck(
            ConfigCheck.Options(
                environment: Loading.environment, explains: true,
                review: ReviewOptions(looksForFiles: false)),
            files: FileAccess(read: { _ in [] }, glob: { _ in [] }))
        let page = try VectorFile.text("../../docs/reference/integrations.md")
        for example in examples {
            let text = try VectorFile.text("../../examples/integrations/" + example)
            let checked = check.check(Array(text.utf8), path: example)
            let errors = checked.findings.filter { $0.severity == .error }
            let kind = example.dropLast(".yml".count)
            let shown = text.split(separator: "\n").filter { !$0.hasPrefix("#") }.joined(separator: "\n")
            #expect(!checked.isFailed && errors.isEmpty, "\(example): \(checked)")
            #expect(text.contains("    \(kind)_configs:\n") && page.contains("```yaml\n\(shown)\n```"))
        }
    }
}
