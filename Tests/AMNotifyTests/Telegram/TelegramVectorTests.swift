import Testing

/// Compares requests with those that Alertmanager sent, byte by byte.
@Suite struct TelegramVectorTests {
    /// Deliberate differences: a message that is too long lists the alerts that fit, and markup that cannot be
    /// read is left out.
    private static let different = ["too-long-html", "too-long-markdown", "status-400-unknown"]

    @Test func `each captured case of telegram sends the same bytes and logs the same`()
        async throws
    {
        let faults = try await ReplayCase.faults(of: "telegram", except: Self.different)
        #expect(faults == [])
    }
}
