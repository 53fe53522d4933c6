import Testing

/// An optimised module keeps the sentences of its preconditions only if it has a link to Precondition.swift.
@Suite struct PreconditionTests {
    /// They are optimised too, and without a link they would see the functions of several modules.
    private static let engineTests = ["Tests/AMCoreTests", "Tests/AMGossipTests", "Tests/SimulationTests"]

    @Test func `each optimised module has the project's preconditions`() throws {
        let modules = Set(try SourceTree.swift().filter(\.isProduct).map(\.target)).subtracting([""])
        let original = try SourceTree.bytes("Sources/Precondition.swift")
        let directories = modules.sorted().map { "Sources/" + $0 } + Self.engineTests
        #expect(modules.contains("AMCore"))
        #expect(directories.filter { (try? SourceTree.bytes($0 + "/Precondition.swift")) != original } == [])
    }
}
