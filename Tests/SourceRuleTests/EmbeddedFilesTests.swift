import Testing

@Suite struct EmbeddedFilesTests {
    @Test func `every file of the web interface is embedded`() throws {
        let embedded = try SourceTree.text("Sources/CWebUI/files.inc").split(separator: "\n")
            .filter { $0.hasPrefix("#embed") }.map { "Sources/CWebUI/\($0.split(separator: "\"")[1])" }
        #expect(try embedded == SourceTree.files(below: "Sources/CWebUI/ui"), "run scripts/embed-ui.sh")
    }
}
