import Testing

/// An optimised module keeps the sentences of its preconditions only if it has a link to Precondition.swift.
@Suite struct PreconditionTests {
    /// They are optimised too, and without a link they would see the functions of several modules.
    private static let engineTests = ["Tests/AMCoreTests", "Tests/AMGossipTests", "Tests/SimulationTests"]

    @Test func `each optimised module has the project's preconditions`() throws {
        let files = try SourceTree.swift().filter { $0.isProduct && !$0.target.isEmpty }
        let modules = Set(files.map { $0.path.split(separator: "/").prefix(2).joined(separator: "/") })
        let original = try SourceTree.bytes("Sources/Precondition.swift")
        let directories = modules.sorted() + Self.engineTests
        #expect(modules.isSuperset(of: ["Sources/AMCore", "Tests/AMSimulation", "Tests/amsim"]))
        #expect(directories.filter { (try? SourceTree.bytes($0 + "/Precondition.swift")) != original } == [])
    }
}
