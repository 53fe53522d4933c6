import AMConfig
import AMCore
import AMNotify
import AMText

/// A main file with the files of `--config.dir` and with variables.
enum JoinedFiles {
    private static let loader = ConfigurationLoader<any Integration>(
        catalogue: .known,
        environment: DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil }))
    /// Long, so that no input is likely to spell it.
    private static let secret = String(repeating: "Zq7", count: 40)

    /// The input is the main file, then the added ones, separated by lines `===`.
    static func load(_ input: [UInt8]) {
        let texts = input.split(separator: Array("\n===\n".utf8), omittingEmptySubsequences: false).map(
            Array.init)
        let added = Dictionary(
            uniqueKeysWithValues: texts.dropFirst().enumerated().map { ("teams/\($0).yml", $1) })
        let files = FileAccess(
            read: { (path) throws(FileAccess.Failure) in
                guard let bytes = added[path] else {
                    throw FileAccess.Failure("read \(path): is a directory")
                }
                return bytes
            },
            glob: { (pattern) throws(FileAccess.Failure) in pattern == "teams/*" ? added.keys.sorted() : [] })
        var additions = ConfigAdditions { ["TOKEN": secret, "N": "3", "EMPTY": "", "TEAM": "db"][$0] }
        (additions.directory, additions.expandsVariables) = ("teams", true)
        guard
            let sources = try? ConfigSources(
                texts.first ?? [], path: "a.yml", adding: additions, files: files)
        else { return }
        let findings: [ReviewFinding]
        do throws(ConfigError) {
            findings = try loader.load(sources).review(ReviewOptions(year: 2026), files: files)
        } catch {
            findings = sources.findings(about: error)
            must(error.namesFiles && !findings.isEmpty, "an error names its file")
            must(!error.text.contains(secret), "an error has no value of a variable")
        }
        must(findings.allSatisfy { $0.location?.file != nil }, "a finding names its file")
    }
}
