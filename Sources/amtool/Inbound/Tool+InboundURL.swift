import AMClient
import AMText

extension ToolCommand {
    static var inboundURL: ToolCommand {
        leaf(
            "url",
            """
            Print the signed URL of an inbound webhook. It is for services that cannot set headers. \
            Whoever has it can send alerts through this webhook.
            """, arguments: [webhookName],
            action: Tool.showInboundURL)
    }
}

// `amtool inbound url`.
extension Tool {
    func showInboundURL() async throws(ToolError) {
        let client = try await client()
        do throws(ClientError) {
            write(try await client.inboundURL(options.argument) + "\n")
        } catch {
            guard !error.isMissingRoute else {
                throw ToolError(
                    "this needs AMServer's inbound webhooks, which the server at this URL does not have")
            }
            throw ToolError(error.kind == .refused(status: 404) ? error.message : error.description)
        }
    }
}
