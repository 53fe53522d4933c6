extension Operation {
    fileprivate static let inboundURL = Operation(
        method: "GET", path: "/api/amserver/v1/inbound-url", name: "getInboundURL", documented: [404],
        isOwn: true)
}

extension AlertmanagerClient {
    /// The signed URL of an inbound webhook, for services that cannot set a header. The caller needs the
    /// right `send`. The server responds with 404 if it does not know the name, or has no
    /// `--web.ack-key-file`.
    public func inboundURL(_ name: String) async throws(ClientError) -> String {
        try ResponseMembers(try await sendJSON(.inboundURL, parameters: [("name", name)]), path: "")
            .text("url")
    }
}
