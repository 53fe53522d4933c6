import Testing

/// Compares requests with those that Alertmanager sent, byte by byte.
@Suite struct PushoverVectorTests {
    /// Deliberate difference: whitespace around a key in its file is not sent.
    private static let different = ["key-files"]

    @Test func `each captured case of pushover sends the same and logs the same`() async throws {
        let faults = try await ReplayCase.faults(of: "pushover", except: Self.different)
        #expect(faults == [])
    }
}
