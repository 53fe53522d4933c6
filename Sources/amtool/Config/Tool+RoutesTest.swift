import AMCore
import AMText

extension ToolCommand {
    static var routesTest: ToolCommand {
        leaf(
            "test", "Print the receivers of an alert with these labels.",
            flags: [
                .string(
                    "verify.receivers", \.expectedReceivers,
                    help: "Fail unless these are the receivers, in this order, separated by commas."),
                .toggle("tree", \.showsTree, help: "Also show the matching part of the tree."),
            ],
            arguments: [all("labels", "Labels name=value.")],
            action: Tool.testRoutes)
    }
}

// `amtool config routes test`.
extension Tool {
    /// Source: cli/test_routing.go.
    func testRoutes() async throws(ToolError) {
        let settings: Settings
        do throws(ToolError) {
            settings = try await self.settings()
        } catch {
            throw ToolError(error.text)
        }
        let labels = try testLabels()
        if options.showsTree {
            write("Matching routes:\n" + RouteTable(settings).drawing(matching: labels) + "\n\n")
        }
        let receivers = StandaloneRouter(settings).match(labels).map(\.route.receiver).joined(separator: ",")
        write(receivers + "\n")
        if !options.expectedReceivers.isEmpty && options.expectedReceivers != receivers {
            write("WARNING: Expected receivers did not match resolved receivers.\n")
            throw ToolError("", hasBlankLine: false)
        }
    }
}
