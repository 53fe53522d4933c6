package import AMText

/// The files of one configuration, read but not parsed.
package struct ConfigSources: Sendable {
    struct File: Sendable {
        /// Nil if this file is the whole configuration. Errors then match Alertmanager's, which name no file.
        let path: String?
        let bytes: [UInt8]
        /// Whether it is a file of `--config.dir`.
        var isAdded = false
    }

    let main: File
    /// The directory of the main file.
    let directory: String
    /// The files of `--config.dir`. In the order of their names.
    private(set) var added: [File] = []
    /// The paths of the entries of `--config.dir` that are not YAML files, except hidden ones. Sorted by
    /// name.
    private(set) var skipped: [String] = []
    let additions: ConfigAdditions

    /// A configuration of one file located in `directory`.
    init(_ bytes: [UInt8], directory: String) {
        main = File(path: nil, bytes: bytes)
        self.directory = directory
        additions = ConfigAdditions()
    }

    /// Reads the files that are added to a main file. The main file need not exist on disk.
    /// The limits are `ConfigLimits.addedFiles` files, and `ConfigLimits.documentBytes` in total.
    package init(
        _ bytes: [UInt8], path: String, adding additions: ConfigAdditions, files: FileAccess
    ) throws(ConfigError) {
        main = File(path: additions.isEmpty ? nil : path, bytes: bytes)
        directory = FilePath.directory(of: path)
        self.additions = additions
        guard !additions.directory.isEmpty else { return }
        var size = bytes.count
        for other in try Self.paths(in: additions.directory, files) where other != FilePath.clean(path) {
            guard Self.isYAML(other) else {
                skipped.append(other)
                continue
            }
            guard added.count < ConfigLimits.addedFiles else {
                throw ConfigError("\(additions.directory) has more than \(ConfigLimits.addedFiles) files")
            }
            let bytes = try files.bytes(of: other)
            size += bytes.count
            guard size <= ConfigLimits.documentBytes else {
                throw ConfigError(
                    "\(other): the files are longer than \(ConfigLimits.documentBytes) bytes together")
            }
            added.append(File(path: other, bytes: bytes, isAdded: true))
        }
    }

    var all: [File] { [main] + added }

    /// The raw bytes of all files, with each added file preceded by its name. The directory's path is left
    /// out, because it may differ between the nodes of a cluster.
    var content: [UInt8] {
        added.reduce(into: main.bytes) { content, file in
            content += [0] + Self.name(of: file.path ?? "").utf8 + [0]
            content += file.bytes
        }
    }

    private static func name(of path: String) -> Substring { path.split(separator: "/").last ?? "" }

    static func isYAML(_ path: String) -> Bool { path.hasSuffix(".yml") || path.hasSuffix(".yaml") }

    /// Lists a directory, without hidden entries. These belong to editors, or to Kubernetes, which keeps the
    /// versions of a mounted Secret in them.
    private static func paths(in directory: String, _ files: FileAccess) throws(ConfigError) -> [String] {
        let literal = GlobPattern.literal(FilePath.clean(directory))
        let paths: [String]
        do throws(FileAccess.Failure) {
            paths = try files.glob(FilePath.join(literal, "*"))
        } catch {
            throw ConfigError("\(directory): \(error.text)")
        }
        if paths.isEmpty { try requireDirectory(directory, files) }
        return paths.map(FilePath.clean).filter { !name(of: $0).hasPrefix(".") }
    }

    /// Throws unless the path is a readable directory. A glob also returns nothing for a missing or
    /// unreadable directory, whose routes would then be lost silently.
    private static func requireDirectory(_ path: String, _ files: FileAccess) throws(ConfigError) {
        do throws(FileAccess.Failure) {
            _ = try files.read(path)
        } catch {
            if error.text.hasSuffix("is a directory") { return }
            throw ConfigError(error.text)
        }
        throw ConfigError("open \(path): not a directory")
    }
}

extension ConfigSources.File {
    /// Parses the file, and records its path in each node.
    func parsed() throws(ConfigError) -> YAMLDocument {
        var document: YAMLDocument
        do throws(ConfigError) {
            document = try YAMLReader.read(bytes, skipsEmpty: isAdded)
        } catch {
            var error = error
            error.stop?.file = path
            if let path, error.stop == nil { error.location = SourceLocation(file: path, line: 1, column: 1) }
            throw error
        }
        guard path != nil else { return document }
        for index in document.nodes.indices { document.nodes[index].file = path }
        return document
    }
}
