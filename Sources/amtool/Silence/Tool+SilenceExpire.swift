import AMClient
import AMText

extension ToolCommand {
    static var silenceExpire: ToolCommand {
        leaf(
            "expire", "Expire silences.", arguments: [all("silence-ids", "The IDs.")],
            action: Tool.expireSilences)
    }
}

// `amtool silence expire`.
extension Tool {
    /// Source: cli/silence_expire.go.
    func expireSilences() async throws(ToolError) {
        if options.arguments.isEmpty { throw ToolError("no silence IDs specified") }
        let client = try await client()
        var expired: [String] = []
        var failure: ToolError?
        do throws(ToolError) {
            try await forEach(options.arguments, "expire") { (id) throws(ToolError) in
                let warning = try await ask { () async throws(ClientError) in
                    try await client.expireWithWarning(id)
                }
                if let warning { warn("Warning: silence id='\(id)': \(warning)") }
                expired.append(id)
            }
        } catch {
            failure = error
        }
        await noteSeries(ofExpired: expired, client)
        if let failure { throw failure }
    }
}
