import AMConfig
import AMCore
import AMNotify
import AMTesting
import AMText
import Testing

/// amtool reads the routes of a server from the configuration in its status.
struct ShownRoutingTests {
    private static func examples() throws -> [String] {
        let files = try ["", "complete/", "demo/", "inbound/", "integrations/"].flatMap { directory in
            try VectorFile.list("../../examples/" + directory).filter { $0.hasSuffix(".yml") }
                .map { try VectorFile.text("../../examples/" + directory + $0) }
        }
        let blocks = try VectorFile.list("../../docs/guides").flatMap { page in
            try VectorFile.text("../../docs/guides/" + page).split(separator: "```")
                .filter { $0.hasPrefix("yaml") }.map { String($0.dropFirst("yaml".count)) }
        }
        return files + blocks
    }

    private static func outline(_ route: Route) -> [String] {
        ["\(route.receiver) \(route.matchers.map(\.description)) \(route.muteTimeIntervals)"]
            + route.children.flatMap(outline)
    }

    @Test func `every example and captured file that loads gives the same routes when it is shown`() throws {
        let loader = ConfigurationLoader(catalogue: .known, environment: Loading.environment)
        let examples = try Self.examples().compactMap { try? Loading.load($0) }
        #expect(examples.count > 30)
        for loaded in examples + (try ConfigCase.all()).compactMap({ try? Loading.load($0.source) }) {
            #expect(throws: Never.self, "\(loaded.original)") {
                let shown = try loader.loadRouting(shown: Array(loaded.original.utf8)).settings
                #expect(Self.outline(shown.route) == Self.outline(loaded.settings.route))
                #expect(shown.inhibitRules.count == loaded.settings.inhibitRules.count)
            }
        }
    }
}
