import AMConfig
import AMText

/// The values of flags from settings files.
struct SettingsFile {
    /// The old name of the key `require-comment`.
    private static let oldRequireComment = "comment_required"
    private static let url = "alertmanager.url"

    /// A key, and the file that has it.
    private struct Entry {
        var key: String
        var file: String
    }

    /// The values by the long names of their flags, without the server's URL.
    private(set) var values: [String: String] = [:]
    /// The server's URL, or nil if no file has it.
    private(set) var url: String?
    private var entries: [Entry] = []

    /// Reads the files that exist. The first value of each key counts.
    static func load(_ environment: ToolEnvironment) throws(ToolError) -> SettingsFile {
        var settings = SettingsFile()
        for path in paths(environment.environment["HOME"] ?? "") {
            guard environment.isDirectory(path) == false else { continue }
            let found: [String: String]
            do {
                found = try FlatFile.read(try environment.files.read(path))
            } catch let error as ConfigError {
                throw ToolError("could not load config file: \(error.text)", hasBlankLine: false)
            } catch let error as FileAccess.Failure {
                throw ToolError("could not load config file: \(error.text)", hasBlankLine: false)
            } catch {
                throw ToolError(
                    "could not load config file: \(String(describing: error))", hasBlankLine: false)
            }
            for (key, value) in found.sorted(by: { $0.key < $1.key }) where settings.values[key] == nil {
                settings.values[key] = value
                settings.entries.append(Entry(key: key, file: path))
            }
        }
        if let old = settings.values[oldRequireComment], settings.values["require-comment"] == nil {
            settings.values["require-comment"] = old
        }
        settings.url = settings.values.removeValue(forKey: url)
        return settings
    }

    private static func paths(_ home: String) -> [String] {
        [
            home + "/.config/amtool/config.yml", "/etc/amtool/config.yml",
            home + "/.config/prometheus/amtool.yml", "/etc/prometheus/amtool.yml",
        ]
    }

    /// Warnings about keys that are neither the long name of a flag nor the old name of `require-comment`.
    func warnings(knowing flagNames: () -> [String]) -> [String] {
        guard !entries.isEmpty else { return [] }
        let names: Set<String> = Set(flagNames() + [Self.oldRequireComment])
        return entries.filter { !names.contains($0.key) }.map {
            "\($0.file): the key \(Quote.quote($0.key)) is unknown"
        }
    }
}
