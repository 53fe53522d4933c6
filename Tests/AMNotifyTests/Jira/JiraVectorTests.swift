import Testing

/// Compares requests with those that Alertmanager sent, byte by byte.
@Suite struct JiraVectorTests {
    /// Deliberate differences: an issue is created without the field that Jira rejects, and with plain text
    /// as its description; one that the search does not find is requested by its key. A search
    /// without a connection is retried.
    private static let different = [
        "api-v3-bad-description", "connection-refused", "create-400", "resolved-nothing-found",
    ]

    @Test func `each captured case of jira sends the same bytes and logs the same`() async throws {
        let faults = try await ReplayCase.faults(of: "jira", except: Self.different)
        #expect(faults == [])
    }
}
