// swift-tools-version: 6.3
import PackageDescription

/// Warnings are errors only in the debug build of CI, so that a newer compiler or library breaks no user's build.
let rejectsWarnings = Context.environment["AM_WARNINGS_AS_ERRORS"] == "1"
let inDebug = BuildSettingCondition.when(configuration: .debug)

let strictC: [CSetting] = rejectsWarnings ? [.treatAllWarnings(as: .error, inDebug)] : []
let strictCXX: [CXXSetting] = rejectsWarnings ? [.treatAllWarnings(as: .error, inDebug)] : []

let strict: [SwiftSetting] =
    [
        .swiftLanguageMode(.v6),
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("InternalImportsByDefault"),
        .enableUpcomingFeature("MemberImportVisibility"),
    ] + (rejectsWarnings ? [.treatAllWarnings(as: .error, inDebug)] : [])

/// `AM_TESTS=AMWebTests,amtool` keeps only these targets and their dependencies, which saves most build time.
let chosen = Context.environment["AM_TESTS"]?.split(separator: ",").map(String.init)

/// `AM_FUZZ=1` builds the fuzzers (with their own --scratch-path); see Tests/Fuzz.
let fuzzing = Context.environment["AM_FUZZ"] == "1"
let sanitized: [SwiftSetting] = fuzzing ? [.unsafeFlags(["-sanitize=fuzzer,address"])] : []

/// `make mutants` runs each test many times, so its debug build optimizes all but the tests.
let optimized: [SwiftSetting] = Context.environment["AM_MUTANTS"] == "1" ? [.unsafeFlags(["-O"])] : []

/// `AM_OPTIMIZED_ENGINE=1` optimizes the engine in the debug build, which pays if the long tests run. Assertions and
/// the bounds checks of unsafe buffers stay.
let optimizedEngine: [SwiftSetting] =
    Context.environment["AM_OPTIMIZED_ENGINE"] == "1"
    ? [.unsafeFlags(["-O", "-assert-config", "Debug"], inDebug)] : []
let engineModules: Set<String> = ["AMSupport", "AMBytes", "AMText", "AMGossip", "AMModel", "AMCore"]

/// A module with exactly the dependencies that it may have.
func module(_ name: String, _ dependencies: [Target.Dependency] = []) -> Target {
    let settings = strict + sanitized + optimized + (engineModules.contains(name) ? optimizedEngine : [])
    return .target(name: name, dependencies: dependencies, swiftSettings: settings)
}

/// The tests of a module.
func tests(_ name: String, _ dependencies: [Target.Dependency]) -> Target {
    .testTarget(name: name, dependencies: dependencies + ["AMTesting"], swiftSettings: strict)
}

let nio: [Target.Dependency] = [
    .product(name: "NIOCore", package: "swift-nio"),
    .product(name: "NIOPosix", package: "swift-nio"),
    .product(name: "NIOHTTP1", package: "swift-nio"),
    .product(name: "NIOHTTP2", package: "swift-nio-http2"),
    .product(name: "NIOHPACK", package: "swift-nio-http2"),
    .product(name: "NIOTLS", package: "swift-nio"),
    .product(name: "NIOWebSocket", package: "swift-nio"),
    .product(name: "NIOSSL", package: "swift-nio-ssl"),
]

/// Libraries of the system, and small C files of the project.
let systemLibraries: [Target] = [
    .systemLibrary(name: "CXXHash", pkgConfig: "libxxhash", providers: [.apt(["libxxhash-dev"])]),
    .systemLibrary(name: "CYAML", pkgConfig: "yaml-0.1", providers: [.apt(["libyaml-dev"])]),
    .systemLibrary(name: "CSQLite", pkgConfig: "sqlite3", providers: [.apt(["libsqlite3-dev"])]),
    .target(name: "CCurl", cSettings: strictC),
    .target(name: "CVersion", cSettings: strictC),
    .target(name: "CArguments", cSettings: strictC),
    .target(name: "CFileStatus", cSettings: strictC),
    .target(name: "CMemory", cSettings: strictC),
    .target(
        name: "CCrash", dependencies: ["CVersion"], cSettings: strictC,
        linkerSettings: [.unsafeFlags(["-Xlinker", "--wrap=pthread_create"])]),
    .systemLibrary(name: "CCrypto", pkgConfig: "libcrypto", providers: [.apt(["libssl-dev"])]),
    .systemLibrary(name: "CCrypt", pkgConfig: "libcrypt", providers: [.apt(["libcrypt-dev"])]),
    .systemLibrary(name: "CPure"),
    .systemLibrary(name: "CZlib", pkgConfig: "zlib", providers: [.apt(["zlib1g-dev"])]),
    .target(name: "CRE2", cxxSettings: strictCXX, linkerSettings: [.linkedLibrary("re2")]),
    .target(name: "CWebUI", exclude: ["ui", "types", "files.inc"], cSettings: strictC),
]

/// Modules that open no sockets.
let valueModules: [Target] = [
    module("AMSupport"),
    module("AMBytes", ["AMSupport", "CCrypto", "CCrypt", "CZlib"]),
    module("AMMessages", ["AMBytes"]),
    module("AMText", ["CArguments", "CPure", "CRE2"]),
    module("AMTemplate", ["AMText", "AMBytes", "CPure"]),
    module("AMSystem", ["AMText", "AMBytes"]),
    module("AMGossip", ["AMBytes", "CPure"]),
    module("AMModel", ["AMText", "AMBytes", "CVersion", "CXXHash"]),
    module("AMCore", ["AMModel", "AMGossip", "AMText", "AMBytes", "CPure", "CXXHash"]),
    module("AMConfig", ["AMModel", "AMTemplate", "AMText", "AMBytes", "CYAML"]),
    module("AMStore", ["AMCore", "AMSystem", "AMText", "AMBytes", "CFileStatus", "CSQLite"]),
    module("AMNotify", ["AMConfig", "AMModel", "AMTemplate", "AMText", "AMMessages", "AMBytes"]),
    module("AMWeb", ["AMCore", "AMGossip", "AMText", "AMMessages", "AMBytes", "CWebUI"]),

    .target(
        name: "AMSimulation", dependencies: ["AMCore", "AMGossip", "AMText", "AMBytes"],
        path: "Tests/AMSimulation", swiftSettings: strict + optimized),
    .executableTarget(
        name: "amsim", dependencies: ["AMSimulation", "AMText"], path: "Tests/amsim",
        swiftSettings: strict),
    .target(name: "CCapabilities", path: "Tests/CCapabilities", cSettings: strictC),
    .target(
        name: "AMTesting", dependencies: ["AMSystem", "AMText", "CCapabilities"], path: "Tests/Support",
        swiftSettings: strict),
    .target(
        name: "AMEngineTesting", dependencies: ["AMCore", "AMText"], path: "Tests/EngineSupport",
        swiftSettings: strict + optimized + optimizedEngine),
    tests("AMBytesTests", ["AMMessages", "AMBytes"]),
    tests("AMTextTests", ["AMText"]),
    tests("AMTemplateTests", ["AMTemplate", "AMText"]),
    tests("AMGossipTests", ["AMGossip", "AMText", "AMBytes"]),
    tests("AMCoreTests", ["AMCore", "AMEngineTesting", "AMModel", "AMGossip", "AMText", "AMBytes"]),
    tests("AMConfigTests", ["AMTemplate", "AMConfig", "AMCore", "AMText", "AMNotify", "AMMessages"]),
    tests("AMStoreTests", ["AMStore", "AMCore", "AMSystem", "AMText", "AMBytes", "CSQLite"]),
    tests(
        "AMNotifyTests",
        [
            "AMTemplate", "AMNotify", "AMConfig", "AMCore", "AMEngineTesting", "AMText", "AMMessages",
            "AMBytes",
        ]),
    tests(
        "AMWebTests",
        [
            "AMTemplate", "AMWeb", "AMConfig", "AMNotify", "AMCore", "AMEngineTesting", "AMGossip", "AMText",
            "AMMessages", "AMBytes",
        ]),
    tests("SimulationTests", ["AMSimulation", "AMCore", "AMGossip", "AMText"]),
    tests("SourceRuleTests", []),
]

/// Modules that use the network, and the programs.
let networkModules: [Target] = [
    module("AMHTTPClient", ["AMSystem", "AMText", "AMMessages", "AMBytes", "CCurl"]),
    module(
        "AMNet", ["AMHTTPClient", "AMGossip", "AMSystem", "AMText", "AMMessages", "AMBytes", "CCurl"] + nio),
    .executableTarget(
        name: "AMServer",
        dependencies: [
            "AMWeb", "AMNotify", "AMConfig", "AMStore", "AMNet", "AMCore", "AMGossip", "AMTemplate",
            "AMHTTPClient", "AMSystem", "AMText", "AMMessages", "AMBytes", "CCrash", "CMemory",
        ],
        swiftSettings: strict),
    module("AMClient", ["AMHTTPClient", "AMSystem", "AMText", "AMMessages", "AMBytes"]),
    .executableTarget(
        name: "amtool",
        dependencies: [
            "AMClient", "AMNotify", "AMConfig", "AMHTTPClient", "AMCore", "AMTemplate", "AMSystem",
            "AMText", "AMMessages", "AMBytes",
        ],
        swiftSettings: strict),
    .systemLibrary(name: "CEpoll", path: "Tests/CEpoll"),
    .executableTarget(
        name: "ambench",
        dependencies: ["CEpoll", "AMSystem", "AMText"],
        path: "Tests/Bench", exclude: ["run.sh", "https_load.py", "prometheus_load.py", "slack_receiver.py"],
        swiftSettings: strict),
    tests(
        "AMNetTests",
        ["AMNet", "AMHTTPClient", "AMGossip", "AMSystem", "AMText", "AMMessages", "AMBytes", "CCurl"]),
    tests(
        "AMServerTests",
        [
            "AMServer", "AMNet", "AMStore", "AMConfig", "AMNotify", "AMWeb", "AMCore", "AMGossip",
            "AMHTTPClient", "AMTemplate", "AMSystem", "AMText", "AMMessages", "AMBytes", "CMemory", "CSQLite",
        ]),
    tests("AMClientTests", ["AMClient", "AMText", "AMMessages", "AMBytes"]),
    tests(
        "AmtoolTests",
        [
            "amtool", "AMClient", "AMNotify", "AMConfig", "AMCore", "AMTemplate", "AMSystem", "AMText",
            "AMMessages", "AMBytes",
        ]),
]

/// The fuzzers: one program, whose first argument says which decoder it feeds.
let fuzzers: [Target] = [
    .executableTarget(
        name: "amfuzz",
        dependencies: [
            "AMWeb", "AMNotify", "AMHTTPClient", "AMConfig", "AMStore", "AMCore", "AMGossip", "AMTemplate",
            "AMText", "AMMessages", "AMBytes",
        ],
        path: "Tests/Fuzz",
        exclude: ["seeds"],
        swiftSettings: strict + [.unsafeFlags(["-sanitize=fuzzer,address", "-parse-as-library"])],
        linkerSettings: [.unsafeFlags(["-sanitize=fuzzer,address", "-use-ld=lld"])])
]

/// The targets with these names, and all that they depend on.
func needed(for names: [String], among all: [Target]) -> [Target] {
    var found = Set<String>()
    func add(_ name: String) {
        guard let target = all.first(where: { $0.name == name }) else {
            preconditionFailure("AM_TESTS names \(name), which is no target")
        }
        guard found.insert(name).inserted else { return }
        for case .byNameItem(let dependency, _) in target.dependencies { add(dependency) }
    }
    names.forEach(add)
    return all.filter { found.contains($0.name) }
}

let allTargets = systemLibraries + valueModules + networkModules + (fuzzing ? fuzzers : [])
let targets = chosen.map { needed(for: $0, among: allTargets) } ?? allTargets
let names = Set(targets.map(\.name))

/// The products, keyed by the name of their target.
let products: KeyValuePairs<String, Product> = [
    "AMServer": .executable(name: "amserver", targets: ["AMServer"]),
    "amtool": .executable(name: "amtool", targets: ["amtool"]),
    "AMClient": .library(name: "AMClient", targets: ["AMClient"]),
]

let package = Package(
    name: "AMServer",
    products: products.filter { names.contains($0.key) }.map(\.value),
    // This list must not depend on AM_TESTS: SwiftPM deletes the checkout of a package that is not listed.
    dependencies: [
        .package(url: "https://github.com/apple/swift-nio.git", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-nio-http2.git", from: "1.46.0"),
        .package(url: "https://github.com/apple/swift-nio-ssl.git", from: "2.37.6"),
    ],
    targets: targets,
    cLanguageStandard: .c17,
    cxxLanguageStandard: .cxx17
)
