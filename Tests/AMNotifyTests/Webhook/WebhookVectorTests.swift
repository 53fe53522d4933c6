import Testing

/// Compares requests with those that Alertmanager sent, byte by byte.
@Suite struct WebhookVectorTests {
    /// Deliberate differences: a reload does not repeat deliveries in flight, and plain facts or a string
    /// replace the part of a payload that cannot be rendered or written. The client fetches tokens, which is
    /// not replayed here.
    private static let different = [
        "reload-cancels", "payload-error", "payload-infinity", "oauth2", "oauth2-fails", "oauth2-refused",
    ]

    /// A deliberate difference too: by default, text stays text.
    private static let readAsYAML: [String] = ["payload-map", "payload-scalars"]

    @Test(arguments: readAsYAML)
    func `with payload_as_text false, a payload is read as in Alertmanager`(name: String) async throws {
        var replay = try ReplayCase("webhook/\(name).json") {
            $0.replacing("        payload:\n", with: "        payload_as_text: false\n        payload:\n")
        }
        try await replay.play()
        #expect(replay.differences() == [])
    }

    @Test func `each captured case sends the same bytes and logs the same`() async throws {
        let faults = try await ReplayCase.faults(of: "webhook", except: Self.different + Self.readAsYAML)
        #expect(faults == [])
    }
}
