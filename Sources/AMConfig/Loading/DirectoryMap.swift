internal import AMModel
package import AMText

/// The values of `--map-dir`: where the directories of a server are on the machine that checks its configuration.
package struct DirectoryMap: Sendable {
    private struct Entry: Sendable {
        let server: String
        let local: String
    }

    /// The longest server directory comes first, because it may be inside another.
    private var entries: [Entry] = []

    package init() {}

    /// - Parameter values: Each is `SERVER=LOCAL`.
    package init(_ values: [String]) throws(ConfigError) {
        for value in values {
            let parts: [Substring] = value.split(separator: "=", maxSplits: 1)
            guard parts.count == 2, value.hasPrefix("/") else {
                throw ConfigError(
                    "--map-dir=\(value): expected an absolute directory, = and a local one, as in /etc/alertmanager=."
                )
            }
            let server: String = FilePath.clean(String(parts[0]))
            guard !entries.contains(where: { $0.server == server }) else {
                throw ConfigError("--map-dir=\(value): \(server) is mapped twice")
            }
            entries.append(Entry(server: server, local: FilePath.clean(String(parts[1]))))
        }
        entries.sort { $0.server.utf8.count > $1.server.utf8.count }
    }

    /// - Parameter origin: Where a relative local directory starts, for the help.
    package static func flag<Options>(
        _ path: WritableKeyPath<Options, [String]>, origin: String = "the current directory"
    ) -> Flag<Options> {
        .strings(
            "map-dir", path,
            help: """
                Read the templates and other files of a server's directory from a local one, which is relative \
                to \(origin). Can be repeated.
                """
        ).placeholder("SERVER=LOCAL")
    }

    /// Throws if a local directory exists below none of the origins. A misspelled one would hide its templates.
    package func requireDirectories(
        startingAt origins: [String] = ["."], isDirectory: (String) -> Bool?
    ) throws(ConfigError) {
        for entry in entries {
            let paths: [String] = origins.map { FilePath.join($0, entry.local) }
            if paths.contains(where: { isDirectory($0) == true }) { continue }
            throw ConfigError(
                "--map-dir: there is no directory \(Set(paths).sorted().joined(separator: " or "))")
        }
    }

    /// The same map, whose relative local directories start at `origin`.
    package func starting(at origin: String) -> DirectoryMap {
        var map: DirectoryMap = self
        map.entries = entries.map { Entry(server: $0.server, local: FilePath.join(origin, $0.local)) }
        return map
    }

    /// Returns access to the files of `…_file` settings, by their paths on the server.
    package func reading(_ files: FileAccess) -> FileAccess {
        FileAccess(
            read: { (path) throws(FileAccess.Failure) in try files.read(local(path) { $0 }) },
            glob: files.glob)
    }

    /// - Parameter spelling: Converts the local directory for its use in the result.
    fileprivate func local(_ path: String, spelling: (String) -> String) -> String {
        let clean: String = FilePath.clean(path)
        for entry in entries {
            let prefix: String = entry.server == "/" ? "/" : entry.server + "/"
            guard clean.utf8.starts(with: prefix.utf8) else { continue }
            let rest: String = String(decoding: clean.utf8.dropFirst(prefix.utf8.count), as: UTF8.self)
            return FilePath.join(spelling(entry.local), rest)
        }
        return path
    }
}

extension Configuration {
    /// The configuration with local patterns in `templates`. It is still printed as the server would print it.
    package func mappingTemplates(_ map: DirectoryMap) -> Configuration {
        var mapped: Configuration = self
        // A pattern that is written as a relative one is local already, even if it was resolved to an absolute one.
        for index in templates.indices where written.templatePattern(at: index).hasPrefix("/") {
            mapped.templates[index] = map.local(templates[index], spelling: GlobPattern.literal)
        }
        return mapped
    }
}

extension WrittenConfiguration {
    /// An element of `templates` before it was resolved.
    func templatePattern(at index: Int) -> String {
        locations.text(at: ConfigPath().key("templates").index(index)) ?? ""
    }
}

extension GlobPattern {
    /// The pattern that matches only this path.
    static func literal(_ path: String) -> String {
        path.map { "*?[\\".contains($0) ? "\\\($0)" : "\($0)" }.joined()
    }
}
