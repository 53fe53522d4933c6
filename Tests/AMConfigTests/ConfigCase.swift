import AMConfig
import AMCore
import AMNotify
import AMTesting
import AMText

/// A captured configuration with Alertmanager's result.
struct ConfigCase {
    let name: String
    let source: [UInt8]
    /// Whether Alertmanager accepts the file, as far as loading goes.
    let isTaken: Bool
    /// Whether Alertmanager crashes; then any error is right.
    let isCrash: Bool
    let error: String
    let original: String?
    let receivers: Int?
    let inhibitRules: Int?
    let templates: Int?
    /// The error of a running server that reloads the file, or nil if it accepts it.
    let reloadError: String?
    /// Whole log lines.
    let warnings: [String]

    static func all() throws -> [ConfigCase] {
        let expected = try VectorFile.json("config/expected.json").object ?? []
        return try expected.map { try ConfigCase(name: $0, $1) }
    }

    private init(name: String, _ captured: JSONValue) throws {
        let newer = captured["v0_35_0"] ?? captured["v0_34_0"]
        func member(_ key: String) -> JSONValue? { newer?[key] ?? captured[key] }
        let stage = newer != nil && member("ok")?.bool == true ? nil : member("stage")?.string
        self.name = name
        source = try VectorFile.read("config/" + name)
        // A file that fails with its templates has been loaded before.
        isTaken = member("ok")?.bool == true || stage == "templates"
        isCrash = stage == "panic"
        error = member("error")?.string ?? ""
        original = member("status_original")?.string
        receivers = member("found")?["receivers"]?.integer
        inhibitRules = member("found")?["inhibit_rules"]?.integer
        templates = member("found")?["templates"]?.integer
        reloadError = member("reload_error")?.string
        warnings = member("warnings")?.array?.compactMap(\.string) ?? []
    }
}

/// Loads configurations for tests.
enum Loading {
    /// Uses the time zones of this machine.
    static let environment = DecodingEnvironment(dialect: .fallback, zones: SystemZones.database)

    private static let loader = ConfigurationLoader(catalogue: .known, environment: environment)

    static func load(
        _ source: [UInt8], directory: String = "."
    ) throws(ConfigError) -> Configuration<any Integration> {
        try loader.load(source, directory: directory)
    }

    static func load(_ source: String) throws(ConfigError) -> Configuration<any Integration> {
        try load(Array(source.utf8))
    }

    /// Returns the error for a configuration, or nil if it is accepted.
    static func rejection(_ source: String) -> ConfigError? { rejection(Array(source.utf8)) }

    static func rejection(_ source: [UInt8]) -> ConfigError? {
        do throws(ConfigError) {
            _ = try load(source)
            return nil
        } catch {
            return error
        }
    }
}
