import AMTesting
import Testing

@testable import AMConfig

/// Keys that Alertmanager does not know, and the templates of sections.
struct OwnKeyTests {
    private struct Sample: Sendable {
        var title = ""
        var body = ""
        var isHTML = false
        var extra = ""
        var tree = YAMLValue.null
        var labels: [String: String] = [:]
        var hidden = Secret()
    }

    private static let section = Section(
        "test.plain", zero: Sample(),
        fields: [
            Field("title", \Sample.title, .template),
            Field("body", \Sample.body, .template).executed { $0.isHTML ? .html : .text },
            Field("html", \Sample.isHTML, .bool), Field("extra", \Sample.extra, .string).own(),
            Field("tree", \Sample.tree, .templateTree), Field("labels", \Sample.labels, .map(.template)),
            Field("hidden", \Sample.hidden, .secretTemplate),
        ])

    private static func decode(_ text: String) throws -> (Sample, Decoding) {
        let decoding = Decoding(try YAMLReader.read(Array(text.utf8)), environment: Loading.environment)
        var sample = Sample()
        _ = try decoding.decode(0, into: &sample, as: section.type)
        return (sample, decoding)
    }

    @Test func `a key of AMServer is recorded with Alertmanager's error text`() throws {
        let (_, decoding) = try Self.decode("title: x\nextra: y")
        #expect(decoding.ownKeys.map(\.errorText) == ["line 2: field extra not found in type test.plain"])
    }

    @Test func `a walk finds all templates with their locations and engines`() throws {
        let (sample, _) = try Self.decode(
            """
            {title: '{{ a }}', body: '<b>', html: true, tree: {k: [1, '{{ b }}'], '{{ c }}': x},
             labels: {z: '1', y: ''}, hidden: '{{ d }}'}
            """)
        let found = Self.section.templates(of: sample).map { template in
            "\(template.path)=\(template.text) \(template.engine)\(template.isSecret ? " secret" : "")"
        }
        #expect(
            found == [
                "title={{ a }} text", "body=<b> html", "tree.k[1]={{ b }} text",
                "tree[\"{{ c }}\"]={{ c }} text", "tree[\"{{ c }}\"]=x text", "labels.z=1 text",
                "hidden={{ d }} text secret",
            ])
    }
}
