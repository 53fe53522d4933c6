package import AMText

extension Operation {
    fileprivate static let bootstrap = Operation(
        method: "GET", path: "/api/amserver/v1/bootstrap", name: "getBootstrap", documented: [], isOwn: true)
}

extension AlertmanagerClient {
    /// Returns which alerts the caller may acknowledge, as lists of matchers: one for each grant in the access file,
    /// and one for each further target of manual pages. Both are empty if the caller may silence all alerts, or none.
    package func acknowledgementScopes() async throws(ClientError) -> (
        grants: [[APIMatcher]], pages: [[APIMatcher]]
    ) {
        func matchers(_ scope: ResponseMembers) throws(ClientError) -> [APIMatcher] {
            try scope.objects("matchers").map(APIMatcher.init)
        }
        let response = try ResponseMembers(try await sendJSON(.bootstrap), path: "")
        return (
            try response.object("confinedTo").objects("silence").map(matchers),
            try response.objects("answerablePages").map(matchers)
        )
    }

    /// Returns the server's time, and the `max_duration` of its silence policy, or nil if it has none.
    package func silenceLimit() async throws(ClientError) -> (now: Timestamp, maxDuration: GoDuration?) {
        let json: JSONValue = try await sendJSON(.bootstrap)
        let seconds: Double? = json["silencePolicy"]?["maxDuration"]?.double
        return (
            try ResponseMembers(json, path: "").time("now").moment,
            seconds.flatMap { Int64(exactly: ($0 * 1e9).rounded(.down)) }.map { GoDuration(nanoseconds: $0) }
        )
    }
}
