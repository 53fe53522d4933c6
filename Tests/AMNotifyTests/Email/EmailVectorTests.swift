import Testing

@Suite struct EmailVectorTests {
    /// Deliberate differences: sending starts only when the mail is complete, only the name of a sender is
    /// encoded, and a rejected recipient does not keep the mail from the others.
    private static let different = [
        "header-template-error", "html-template-error", "addresses", "rcpt-rejected",
    ]

    @Test func `every captured mail is sent as captured`() async throws {
        let faults = try await ReplayCase.faults(of: "email", except: Self.different)
        #expect(faults == [])
    }
}
