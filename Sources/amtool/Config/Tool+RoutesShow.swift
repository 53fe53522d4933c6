import AMCore
import AMText

extension ToolCommand {
    static var routesShow: ToolCommand {
        leaf("show", "Show the routing tree.", isDefault: true, action: Tool.showRoutes)
    }
}

// `amtool config routes show`.
extension Tool {
    /// Source: cli/routing.go.
    func showRoutes() async throws(ToolError) {
        let routes = RouteTable(try await settings())
        write("Routing tree:\n" + routes.drawing + "\n")
    }
}
