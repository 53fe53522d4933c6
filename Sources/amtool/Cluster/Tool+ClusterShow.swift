import AMClient
import AMText

extension ToolCommand {
    static var clusterShow: ToolCommand {
        leaf(
            "show", "Show the state of the cluster and its nodes.", isDefault: true, action: Tool.showCluster)
    }
}

// `amtool cluster show`.
extension Tool {
    /// Source: cli/cluster.go.
    func showCluster() async throws(ToolError) {
        let status = try await status()
        write(formats.text(status.cluster), isPainted: true)
    }
}
