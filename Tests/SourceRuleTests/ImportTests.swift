import Testing

/// The build checks imports against Package.swift. That leaves out the modules of the toolchain.
@Suite struct ImportTests {
    /// The modules that may import each of them. The others cannot wait, lock, read a file or ask for the time.
    private static let allowed: [String: Set<String>] = [
        "Dispatch": ["AMNet"],
        "Glibc": ["AMHTTPClient", "AMNet", "AMSystem", "AMStore", "AMServer", "amtool", "amsim"],
        "Synchronization": [
            "AMConfig", "AMHTTPClient", "AMNet", "AMNotify", "AMStore", "AMWeb", "AMServer", "amtool",
        ],
    ]

    @Test func `only the modules that need it import the system`() throws {
        let files = try SourceTree.swift().filter(\.isProduct)
        let faults = files.flatMap { file in
            file.imports.filter { Self.allowed[$0.module]?.contains(file.target) == false }
                .map { "\(file.path):\($0.line + 1): \(file.target) may not import \($0.module)" }
        }
        #expect(files.contains { $0.imports.contains { $0.module == "Glibc" } })
        #expect(faults == [])
    }
}
