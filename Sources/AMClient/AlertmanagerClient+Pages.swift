import AMText

extension Operation {
    fileprivate static let pagesPath = "/api/amserver/v1/pages"

    fileprivate static func pages(_ method: String, _ path: String, name: String) -> Operation {
        Operation(method: method, path: pagesPath + path, name: name, documented: [400, 404], isOwn: true)
    }
}

/// Manual pages, which need the right `page` and AMServer 0.6.0 or later. `createdBy` counts only without a login.
extension AlertmanagerClient {
    /// Pages whoever is on call for a schedule. The server refuses with 404 if it is no schedule, with 409 if no route
    /// leads there, and with 429 at the rate limit.
    /// - Parameter requestID: Unique for each page, such as a UUID. A retry with the same ID returns the first page,
    ///   and neither raises nor extends it.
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
                try await sendJSON(.pages("POST", "", name: "postPage"), body: body.body()), place: ""))
    }

    /// What a page to a schedule would do now.
    public func previewPage(to schedule: String) async throws(ClientError) -> APIPageOutlook {
        let response = try await sendJSON(
            .pages("GET", "/preview", name: "previewPage"), parameters: [("receiver", schedule)])
        return try APIPageOutlook(ResponseMembers(response, place: ""))
    }

    /// The caller's own pages that fire, the newest first and at most 50.
    public func pages(createdBy: String) async throws(ClientError) -> [APIPage] {
        let response = try await sendJSON(
            .pages("GET", "", name: "getPages"), parameters: [("createdBy", createdBy)])
        return try ResponseMembers(response, place: "").objects("pages").map(APIPage.init)
    }

    /// Whether a page was delivered and acknowledged. That of another sender needs the right `read`.
    public func page(id: String) async throws(ClientError) -> APIPage {
        let response = try await sendJSON(
            .pages("GET", "/{id}", name: "getPage"), path: Self.path(ofPage: id))
        return try APIPage(ResponseMembers(response, place: ""))
    }

    /// Ends a page. That of another sender needs the right `send`, or the right to silence it.
    public func resolvePage(id: String, createdBy: String) async throws(ClientError) {
        _ = try await send(
            .pages("DELETE", "/{id}", name: "resolvePage"), path: Self.path(ofPage: id),
            parameters: [("createdBy", createdBy)])
    }

    private static func path(ofPage id: String) -> String {
        Operation.pagesPath + "/" + URLEscape.pathSegment(id)
    }
}
