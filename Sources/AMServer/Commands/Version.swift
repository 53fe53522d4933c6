import AMCore
import AMWeb

/// The version of this program.
enum Version {
    /// For the status page, the API and the metrics.
    static let info = VersionInfo(
        version: ProgramVersion.compatible, revision: ProgramVersion.revision, branch: ProgramVersion.branch,
        buildUser: ProgramVersion.buildUser, buildDate: ProgramVersion.buildDate,
        goVersion: ProgramVersion.language, os: "linux", architecture: ProgramVersion.architecture)

    /// The notice of a debug build, which is about ten times slower, or nil in a release build.
    #if DEBUG
        static let debugNotice: String? =
            "This build is not optimized. To measure or deploy, use `make programs`."
    #else
        static let debugNotice: String? = nil
    #endif

    /// What `--version` prints.
    static let text = ProgramVersion.text(of: "alertmanager") + (debugNotice.map { "\n" + $0 } ?? "")
}
