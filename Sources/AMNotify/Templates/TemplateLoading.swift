import AMConfig
package import AMTemplate
package import AMText

/// The templates of a configuration: the built-in ones and those of its `templates` files.
package struct TemplateLoading: Sendable {
    /// Called for a file that is not UTF-8. The file still loads, because the bytes may be in a comment, or in a
    /// stray file such as `._text.tmpl` of macOS. Those that reach a message become U+FFFD.
    package typealias EncodingWarning = (_ path: String, _ problem: FileText.InvalidEncoding) -> Void

    private let builtIn: TemplateSet

    /// - Parameter zones: The time zones that templates can use.
    package init(zones: ZoneDatabase) {
        builtIn = BuiltInTemplates.set(zones: zones)
    }

    /// Loads the template files of a configuration. `patterns` are those of `Configuration.templates`, and
    /// files are read in the order of their names. Error messages name a file by the last part of its path.
    /// - Throws: `TextFailure` with Alertmanager's error message, `template: bad.tmpl:4: unexpected EOF`.
    /// Source: template/template.go FromGlobs.
    package func load(
        _ patterns: [String], files: FileAccess, warn: EncodingWarning = { _, _ in }
    ) throws(TextFailure) -> TemplateSet {
        var lastPath: String?
        return try load(patterns, files: files, lastPath: &lastPath, warn: warn)
    }

    /// Like `load(_:files:warn:)`. If a file causes the error, `lastPath` is its path.
    func load(
        _ patterns: [String], files: FileAccess, lastPath: inout String?, warn: EncodingWarning
    ) throws(TextFailure) -> TemplateSet {
        var set = builtIn
        for pattern in patterns {
            lastPath = nil
            for path in try Self.paths(pattern, files) {
                lastPath = path
                let text = try Self.text(of: path, files, warn)
                do throws(TemplateError) {
                    try set.parse(text, name: Self.name(of: path))
                } catch {
                    throw TextFailure(error.message)
                }
            }
        }
        return set
    }

    /// The last part of a path.
    static func name(of path: String) -> String {
        path.utf8.split(separator: UInt8(ascii: "/")).last.flatMap { String($0) } ?? path
    }

    private static func paths(_ pattern: String, _ files: FileAccess) throws(TextFailure) -> [String] {
        do throws(FileAccess.Failure) {
            return try files.glob(pattern)
        } catch {
            throw TextFailure(error.text)
        }
    }

    private static func text(
        of path: String, _ files: FileAccess, _ warn: EncodingWarning
    ) throws(TextFailure) -> String {
        let bytes: [UInt8]
        do throws(FileAccess.Failure) {
            bytes = try files.readWhole(path)
        } catch {
            throw TextFailure(error.text)
        }
        let text: [UInt8] = FileText.normalized(bytes)
        if let problem = FileText.problem(in: text) { warn(path, problem) }
        return GoUTF8.string(text)
    }
}
