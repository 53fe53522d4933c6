import AMNotify
import AMTesting
import Testing

@testable import AMConfig

/// The list of all integrations.
@Suite struct CatalogueTests {
    @Test func `the catalogue contains Alertmanager's kinds, each once in every order`() {
        let catalogue = IntegrationCatalogue.known
        let expected: Set = [
            "discord", "email", "incidentio", "jira", "mattermost", "msteams", "msteamsv2", "opsgenie",
            "pagerduty", "pushover", "rocketchat", "slack", "sns", "telegram", "victorops", "webex",
            "webhook", "wechat",
        ]
        let all = Array(catalogue.kinds.indices)
        #expect(expected.isSubset(of: catalogue.names) && Set(catalogue.names).count == all.count)
        #expect([catalogue.printing, catalogue.building, catalogue.global].allSatisfy { $0.sorted() == all })
    }

    @Test func `the web interface knows which kinds do not ring`() throws {
        let module = try VectorFile.text("../../Sources/CWebUI/ui/js/model/quiet-kinds.js")
        let kinds = IntegrationCatalogue.known.kinds
        let wrong = kinds.filter { $0.rings == module.contains("\"\($0.name)\"") }.map(\.name)
        #expect(wrong == [], "run make docs")
    }

    /// In a group with several severities, the common label is empty, and a critical alert leaves as a warning.
    @Test func `an example that reads the common severity groups by it`() throws {
        for kind in IntegrationCatalogue.known.names {
            let text: String = try VectorFile.text("../../examples/integrations/\(kind).yml")
            let isGrouped: Bool = text.contains("\n  group_by: [alertname, severity]\n")
            #expect(isGrouped || !text.contains(".CommonLabels.severity"), "\(kind)")
        }
    }

    @Test func `a kind defines only templates with its own name`() {
        for kind in IntegrationCatalogue.known.kinds {
            let names = kind.defaultTemplates.split(separator: "\n").filter { $0.hasPrefix("{{ define ") }
                .map { $0.split(separator: "\"")[1] }
            let prefixes = ["\(kind.name).default.", "__\(kind.name)_"]
            #expect(names.filter { name in !prefixes.contains { name.hasPrefix($0) } } == [])
        }
    }
}
