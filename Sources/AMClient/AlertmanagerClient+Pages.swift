import AMText

extension Operation {
    fileprivate static let pagesPath = "/api/amserver/v1/pages"

    fileprivate static func pages(_ method: String, _ path: String, name: String) -> Operation {
        Operation(method: method, path: pagesPath + path, name: name, documented: [400, 404], isOwn: true)
    }
}

/// Manual pages, which need the right `page`. `createdBy` is used only without authentication.
extension AlertmanagerClient {
    /// Pages whoever is on call for a schedule, or a person. The server responds with 404 if there is no such
    /// target, with 409 if it cannot be reached, and with 429 at the rate limit.
    /// - Parameter requestID: An idempotency key, such as a UUID. A retry with the same ID returns the first
    ///   page, and neither fires it again nor extends it.
    public func page(
        _ schedule: String, summary: String, link: String = "", requestID: String, createdBy: String
    )
        async throws(ClientError) -> APIPage
    {
        let body = JSONObject(sorting: [
            ("receiver", schedule), ("summary", summary), ("link", link), ("requestID", requestID),
            ("createdBy", createdBy),
        ])
        return try APIPage(
            ResponseMembers(
                try await sendJSON(.pages("POST", "", name: "postPage"), body: body.body()), path: ""))
    }

    /// What a page to a schedule or a person would do now.
    public func previewPage(to schedule: String) async throws(ClientError) -> APIPageOutlook {
        let response = try await sendJSON(
            .pages("GET", "/preview", name: "previewPage"), parameters: [("receiver", schedule)])
        return try APIPageOutlook(ResponseMembers(response, path: ""))
    }

    /// The caller's own firing pages, newest first and at most 50.
    public func pages(createdBy: String) async throws(ClientError) -> [APIPage] {
        let response = try await sendJSON(
            .pages("GET", "", name: "getPages"), parameters: [("createdBy", createdBy)])
        return try ResponseMembers(response, path: "").objects("pages").map(APIPage.init)
    }

    /// Returns a page with its delivery state. Reading another sender's page needs the right `read`.
    public func page(id: String) async throws(ClientError) -> APIPage {
        let response = try await sendJSON(
            .pages("GET", "/{id}", name: "getPage"), path: Self.path(ofPage: id))
        return try APIPage(ResponseMembers(response, path: ""))
    }

    /// Resolves a page. Resolving another sender's page needs the right `send`, or the right to silence it.
    public func resolvePage(id: String, createdBy: String) async throws(ClientError) {
        _ = try await send(
            .pages("DELETE", "/{id}", name: "resolvePage"), path: Self.path(ofPage: id),
            parameters: [("createdBy", createdBy)])
    }

    private static func path(ofPage id: String) -> String {
        Operation.pagesPath + "/" + URLEscape.pathSegment(id)
    }
}
