extension Operation {
    fileprivate static let bootstrap = Operation(
        method: "GET", path: "/api/amserver/v1/bootstrap", name: "getBootstrap", documented: [], isOwn: true)
}

extension AlertmanagerClient {
    /// Returns which alerts the caller may silence, as one list of matchers for each grant in the access
    /// file. Empty if the caller may silence all alerts, or none.
    package func silenceScopes() async throws(ClientError) -> [[APIMatcher]] {
        let response = try ResponseMembers(try await sendJSON(.bootstrap), place: "")
        return try response.object("confinedTo").objects("silence").map { (scope) throws(ClientError) in
            try scope.objects("matchers").map(APIMatcher.init)
        }
    }
}
