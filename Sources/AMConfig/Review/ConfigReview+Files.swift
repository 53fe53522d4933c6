internal import AMModel
internal import AMText

extension ConfigReview {
    /// Finds inline secrets that could be moved to separate files.
    mutating func reviewSecrets() {
        var found: [(path: ConfigPath, key: String)] = []
        written.section.print(written.document).eachField { entry, path in
            guard entry.hasFileVariant, case .secret = entry.value else { return }
            found.append((path, entry.key))
        }
        for (path, key) in found {
            // An inherited secret is reported where it is written.
            guard let text = written.locations.text(at: path), !text.isEmpty, text != Secret.mask else {
                continue
            }
            if key.hasSuffix("url") && !SecretInURL.isLikely(text, isForChat: key != "url") { continue }
            // Skip a placeholder such as `${TOKEN}`: a tool fills it in later, so the file does not contain
            // the secret.
            if Placeholder.first(in: text, of: KeyPurpose(of: path)) != nil { continue }
            if let index = written.locations.node(at: path),
                written.locations.document.nodes[Int(index)].isExpanded
            {
                continue
            }
            add(
                .note, "secret-in-configuration", at: path, "\(path) holds a secret in plain text",
                suggestion:
                    "\(key)_file reads it from a file, which can have other permissions than this one.")
        }
    }

    /// The template patterns that the Helm charts kube-prometheus-stack and alertmanager configure even if
    /// the user has no template files. If they match nothing, that is only a note.
    private static let patternsOfCharts = ["/etc/alertmanager/config/*.tmpl", "/etc/alertmanager/*.tmpl"]

    /// Finds the patterns that match no file. If files are not looked for, each is still a note, because the
    /// report would otherwise vouch for templates that were not read.
    mutating func reviewTemplatePatterns(_ patterns: [String], _ files: FileAccess) {
        for (index, pattern) in patterns.enumerated() where !pattern.isEmpty {
            // An invalid pattern is reported with the templates.
            guard let paths = try? files.glob(pattern), paths.isEmpty else { continue }
            let original: String = written.templatePattern(at: index)
            let isExpected: Bool = !options.looksForFiles || Self.patternsOfCharts.contains(original)
            let directory: String = FilePath.directory(of: String(original.prefix { !"*?[".contains($0) }))
            add(
                isExpected ? .note : .warning, "templates-match-no-file",
                at: ConfigPath().key("templates").index(index),
                "no file matches \(Quote.quote(pattern)), so its templates were not checked",
                suggestion: original.hasPrefix("/")
                    ? "If they are elsewhere on this machine, use --map-dir=\(directory)=DIR."
                    : "Relative patterns start at the folder of the configuration file; --map-dir maps absolute ones."
            )
        }
    }

    /// Finds files that do not exist.
    mutating func reviewFiles(_ files: FileAccess) {
        for (path, file) in written.namedFiles {
            do throws(FileAccess.Failure) {
                _ = try files.read(file)
            } catch {
                add(
                    .note, "file-unreadable", at: path, "\(path): \(error.text)",
                    suggestion: "The server needs it to send notifications; it may exist there.")
            }
        }
    }

    /// The settings that name PEM files, whose comments may have any encoding.
    private static let pemKeys: Set<String> = [
        "ca_file", "cert_file", "key_file", "client_certificate_key_file",
    ]

    /// Finds secret files that are not text, each at its first use. `namedFiles` would lack those of `http_headers`,
    /// and of a `bearer_token_file`, which loading has moved to another key.
    mutating func reviewSecretFiles(_ files: FileAccess) {
        var named: [(path: ConfigPath, value: YAMLOutput)] = []
        written.section.print(written.document).eachField { entry, path in
            if entry.key == "files", case .list(let elements) = entry.value {
                named += elements.map { (path, $0) }
            } else if entry.key.hasSuffix("_file"), !Self.pemKeys.contains(entry.key) {
                named.append((path, entry.value))
            }
        }
        var seen: Set<String> = [""]
        for (path, value) in named {
            guard case .text(let file) = value, seen.insert(file).inserted,
                let content = try? files.read(file),
                case .failure(let failure) = SecretFileText.secret(in: content, of: file)
            else { continue }
            add(
                .warning, "file-not-text", at: path, "\(path): \(failure.text)",
                suggestion: "Each notification that needs this secret fails.")
        }
    }
}

extension WrittenConfiguration {
    /// The paths and values of the `…_file` settings that are written in the file, and not inherited.
    fileprivate var namedFiles: [(path: ConfigPath, file: String)] {
        var named: [(path: ConfigPath, file: String)] = []
        section.print(document).eachField { entry, path in
            guard entry.key.hasSuffix("_file"), case .text(let file) = entry.value, !file.isEmpty else {
                return
            }
            if locations.location(of: path) != nil { named.append((path, file)) }
        }
        return named
    }
}

extension Configuration {
    /// The files with secrets and certificates that the configuration names.
    package var namedFiles: [String] { written.namedFiles.map(\.file) }

    /// The files of all `tls_config` sections, inherited ones included.
    package var tlsFiles: Set<String> {
        var files: Set<String> = []
        written.section.print(written.document).eachField { entry, path in
            guard path.steps.dropLast().last == .key("tls_config"), entry.key.hasSuffix("_file"),
                case .text(let file) = entry.value
            else { return }
            files.insert(file)
        }
        return files
    }

    /// `namedFiles`, each with the location of its setting.
    package var filesWithLocations: [(file: String, location: SourceLocation)] {
        written.namedFiles.compactMap { path, file in locations.location(of: path).map { (file, $0) } }
    }
}
