import CVersion

/// The version and build information of all programs.
package enum ProgramVersion {
    /// The version of AMServer.
    package static let own = String(cString: am_version()).filter { !$0.isWhitespace }
    /// The version of Alertmanager that the programs are compatible with. Clients parse it as a semantic
    /// version.
    package static let compatible = "0.35.0"
    package static let revision = String(cString: am_commit())
    package static let branch = "unknown"
    package static let buildUser = "unknown"
    /// The time of the commit, and not of the build, so that builds are reproducible.
    package static let buildDate = String(cString: am_commit_time())
    package static let language = "swift6.3"
    /// The CPU architecture, as Go names it.
    package static var architecture: String {
        #if arch(x86_64)
            "amd64"
        #elseif arch(arm64)
            "arm64"
        #else
            "unknown"
        #endif
    }

    /// What `--version` prints. The first line has Alertmanager's format and version, because installation
    /// scripts parse it to decide which flags to pass.
    /// Source: prometheus/common version/info.go Print.
    package static func text(of program: String) -> String {
        """
        \(program), version \(compatible) (branch: \(branch), revision: \(revision))
          AMServer:         \(own), compatible with Alertmanager \(compatible)
          build user:       \(buildUser)
          build date:       \(buildDate)
          go version:       \(language)
          platform:         linux/\(architecture)
          tags:             amserver
        """
    }
}
