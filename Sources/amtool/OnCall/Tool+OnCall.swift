import AMClient
import AMCore
import AMText

// What the commands that use the on-call API share.
extension Tool {
    /// Posts a silence whose annotations only AMServer knows, and prints its id.
    func postForOnCall(_ silence: PostableSilence) async throws(ToolError) {
        let client = try await client()
        try await requireOnCall(client)
        do throws(ClientError) { try await post(silence, to: client) } catch {
            throw ToolError(posting: error)
        }
    }

    /// Posts a silence, and prints and returns its ID.
    @discardableResult
    func post(_ silence: PostableSilence, to client: AlertmanagerClient) async throws(ClientError) -> String {
        let (id, warning) = try await client.postWithWarning(silence)
        if let warning { warn("Warning: " + warning) }
        write(id + "\n")
        return id
    }

    /// Throws unless the server has the on-call API. Alertmanager would accept the annotations and create an
    /// ordinary silence.
    func requireOnCall(_ client: AlertmanagerClient) async throws(ToolError) {
        _ = try await onCall(client, from: nil, to: nil)
    }

    func onCall(_ client: AlertmanagerClient, from start: APITime?, to end: APITime?)
        async throws(ToolError) -> [APIOnCall]
    {
        do throws(ClientError) {
            return try await client.onCall(from: start, to: end)
        } catch {
            guard error.isMissingRoute else { throw ToolError(error.description) }
            throw ToolError("this needs AMServer's on-call API, which the server at this URL does not have")
        }
    }

    /// The value of a flag, or nil if it is empty.
    static func given(_ name: String) -> String? { name.isEmpty ? nil : name }
}

extension ToolError {
    init(posting error: ClientError) {
        self.init(error.kind == .refused(status: 400) ? error.message : error.description)
    }
}

extension EscalationStep {
    var summary: String { "\(receiver) after \(after.prometheusText) if \(condition.rawValue)" }
}
