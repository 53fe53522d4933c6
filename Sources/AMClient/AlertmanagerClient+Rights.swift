extension Operation {
    fileprivate static let bootstrap = Operation(
        method: "GET", path: "/api/amserver/v1/bootstrap", name: "getBootstrap", documented: [], isOwn: true)
}

extension AlertmanagerClient {
    /// The matchers of each grant to which the caller's right `silence` is confined. Empty if it is not
    /// confined, or if the caller lacks it.
    package func silenceScopes() async throws(ClientError) -> [[APIMatcher]] {
        let response = try ResponseMembers(try await sendJSON(.bootstrap), place: "")
        return try response.object("confinedTo").objects("silence").map { (scope) throws(ClientError) in
            try scope.objects("matchers").map(APIMatcher.init)
        }
    }
}
