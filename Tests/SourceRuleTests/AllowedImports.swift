/// What each module may import. ARCHITECTURE.md and Package.swift have the same table, so a new dependency
/// changes all three.
enum AllowedImports {
    static let nio = ["NIOCore", "NIOPosix", "NIOHTTP1", "NIOHTTP2", "NIOTLS", "NIOSSL"]

    /// Modules of the project, system libraries and products of packages.
    static let modules: [String: [String]] = [
        "AMBytes": ["CCrypto", "CCrypt", "CZlib"],
        "AMText": ["CArguments", "CRE2"],
        "AMTemplate": ["AMText"],
        "AMSystem": ["AMText"],
        "AMGossip": ["AMBytes"],
        "AMCore": ["AMGossip", "AMText", "AMBytes", "CVersion", "CXXHash"],
        "AMConfig": ["AMCore", "AMTemplate", "AMText", "AMBytes", "CYAML"],
        "AMStore": ["AMCore", "AMSystem", "AMText", "AMBytes", "CFileStatus", "CSQLite"],
        "AMNet": ["AMGossip", "AMSystem", "AMText", "AMBytes", "CCurl"] + nio,
        "AMNotify": ["AMConfig", "AMCore", "AMTemplate", "AMText", "AMBytes"],
        "AMWeb": ["AMCore", "AMGossip", "AMText", "AMBytes", "CWebUI"],
        "AMServer": [
            "AMWeb", "AMNotify", "AMConfig", "AMStore", "AMNet", "AMCore", "AMGossip", "AMTemplate",
            "AMSystem", "AMText", "AMBytes", "CMemory",
        ],
        "AMClient": ["AMNet", "AMText", "AMBytes"],
        "amtool": [
            "AMClient", "AMNotify", "AMConfig", "AMNet", "AMCore", "AMTemplate", "AMSystem", "AMText",
            "AMBytes",
        ],
        "AMSimulation": ["AMCore", "AMGossip", "AMText", "AMBytes"],
        "amsim": ["AMSimulation", "AMSystem", "AMText"],
    ]

    /// Modules of the compiler and the C library, with the modules that may import them. The others cannot
    /// wait, lock, read a file or ask for the time.
    static let systemModules: [String: Set<String>] = [
        "Dispatch": ["AMNet"],
        "Glibc": ["AMNet", "AMSystem", "AMStore", "AMServer", "amtool", "amsim"],
        "Synchronization": ["AMConfig", "AMNet", "AMNotify", "AMStore", "AMWeb", "AMServer", "amtool"],
    ]

    /// What all tests may import in addition to their dependencies in Package.swift.
    static let testModules: Set<String> = ["Testing", "AMTesting", "Glibc", "Synchronization"]
}
