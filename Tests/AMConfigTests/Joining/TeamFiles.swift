import AMNotify
import AMText

@testable import AMConfig

/// A main file `etc/main.yml` and the directory `teams`, in memory.
struct TeamFiles {
    static let plain = "route: {receiver: all}\nreceivers: [{name: all}]\n"

    var main = plain
    /// By name.
    var added: [String: String] = [:]
    /// The environment variables, or nil to leave variables unexpanded.
    var variables: [String: String]?
    var directory = "teams"

    private var files: FileAccess {
        let all = Dictionary(
            uniqueKeysWithValues: added.map { ("teams/" + $0, $1) } + [("etc/main.yml", main)])
        return FileAccess(
            read: { (path) throws(FileAccess.Failure) in
                if let text = all[path] { return Array(text.utf8) }
                throw FileAccess.Failure(
                    path == "teams" ? "read teams: is a directory" : "open \(path): no such file or directory"
                )
            },
            glob: { (pattern) throws(FileAccess.Failure) in
                all.keys.filter { (try? GlobPattern(pattern).matches($0)) == true }.sorted()
            })
    }

    private var additions: ConfigAdditions {
        var additions = ConfigAdditions { [variables] in variables?[$0] }
        (additions.directory, additions.expandsVariables) = (directory, variables != nil)
        return additions
    }

    func load() throws(ConfigError) -> Configuration<any Integration> {
        try ConfigurationLoader(catalogue: .known, environment: Loading.environment)
            .load(path: "etc/main.yml", adding: additions, files: files)
    }

    /// The text of the error, or nil if the files are accepted.
    var rejection: String? {
        do throws(ConfigError) {
            _ = try load()
            return nil
        } catch {
            return error.text
        }
    }

    /// What `check-config --explain` finds.
    var checked: CheckedConfig {
        ConfigCheck(
            ConfigCheck.Options(environment: Loading.environment, explains: true), adding: additions,
            files: files
        ).check(path: "etc/main.yml")
    }
}
