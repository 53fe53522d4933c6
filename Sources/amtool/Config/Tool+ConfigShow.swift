import AMClient
import AMText

extension ToolCommand {
    static var configShow: ToolCommand {
        leaf("show", "Show the configuration of the server.", isDefault: true, action: Tool.showConfig)
    }
}

// `amtool config show`.
extension Tool {
    /// Source: cli/config.go.
    func showConfig() async throws(ToolError) {
        write(formats.text(try await status()))
    }
}
