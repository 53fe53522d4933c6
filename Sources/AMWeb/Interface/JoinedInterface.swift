internal import AMCore

/// The web interface bundled into four files instead of more than a hundred: the page, its styles, the
/// scripts of the first screen, and the scripts of the other pages. The bundle is built on first use.
struct JoinedInterface: Sendable {
    static let shared = JoinedInterface()

    private static let stylesPath = "css/all.css"
    private static let firstScript = "js/main.js"
    /// Loaded by the first script, and in the same directory.
    private static let otherScript = "js/other-pages.js"

    let page: InterfaceFile
    /// By path below `directory`.
    let files: [String: InterfaceFile]
    /// `assets/DIGEST/`. The digest changes with the files, so browsers may cache them forever.
    let directory: String

    private init() {
        let page = InterfaceFile.lines(of: "index.html")
        let links = page.filter { $0.hasPrefix("<link rel=\"stylesheet\"") }
        let styles = links.flatMap { JoinedModules.code(of: String($0.split(separator: "\"")[3])) }
        let first = JoinedModules(Self.firstScript)
        files = [
            Self.stylesPath: InterfaceFile("css", lines: styles),
            Self.firstScript: InterfaceFile("javascript", lines: first.lines),
            Self.otherScript: InterfaceFile(
                "javascript", lines: JoinedModules(Self.otherScript, after: first).lines),
        ]
        var digest = ContentDigest()
        for (_, file) in files.sorted(by: { $0.key < $1.key }) { digest.add(file.digest.value) }
        let directory = "assets/\(String(digest.value, radix: 16))/"
        self.directory = directory
        self.page = InterfaceFile(
            "html",
            lines: page.compactMap { line in
                if line.hasPrefix("<script ") {
                    return "<script type=\"module\" src=\"\(directory)\(Self.firstScript)\"></script>"
                }
                if line == links.first {
                    return "<link rel=\"stylesheet\" href=\"\(directory)\(Self.stylesPath)\">"
                }
                return links.contains(line) ? nil : line
            })
    }

    /// Returns the file at `assets/DIGEST/PATH`. The digest is ignored. During a cluster upgrade, the browser
    /// may have loaded the page from a node with another version, and so with another digest.
    func file(at path: String) -> InterfaceFile? {
        let parts = path.split(separator: "/", maxSplits: 2)
        return parts.count == 3 && parts[0] == "assets" ? files[String(parts[2])] : nil
    }
}

/// Bundles an ES module and its imports into one module, in the order in which a browser would run them.
/// This requires that all imports have the form `import { a, b } from "./path.js";`, and that no two modules
/// declare the same top-level name. The browser tests check both.
private struct JoinedModules {
    private(set) var lines: [Substring] = []
    private let entry: String
    private var paths: Set<String> = []
    /// The modules that an earlier bundle contains, and the names that this bundle imports from them.
    private let earlierPaths: Set<String>
    private var earlierNames: Set<Substring> = []

    /// - Parameter earlier: A bundle in the same directory. Its modules are imported instead of copied.
    init(_ entry: String, after earlier: JoinedModules? = nil) {
        self.entry = entry
        earlierPaths = earlier?.paths ?? []
        add(entry)
        guard let file = earlier?.entry.split(separator: "/").last else { return }
        lines.insert("import { \(earlierNames.sorted().joined(separator: ", ")) } from \"./\(file)\";", at: 0)
    }

    private mutating func add(_ path: String) {
        guard paths.insert(path).inserted else { return }
        var body: [Substring] = []
        var statement = ""
        for line in Self.code(of: path) {
            guard !statement.isEmpty || line.hasPrefix("import {") else {
                body.append(line)
                continue
            }
            statement += line
            guard line.hasSuffix(";") else { continue }
            follow(statement, in: path)
            statement = ""
        }
        lines += body
    }

    /// The lines of a module or a style sheet without indentation, and without those that are only a comment.
    static func code(of path: String) -> [Substring] {
        var isInComment = false
        return InterfaceFile.lines(of: path).compactMap { indented in
            let line = Substring(indented.utf8.drop { $0 == UInt8(ascii: " ") })
            guard isInComment || line == "/**" else {
                let isComment = line.hasPrefix("//") || line.hasPrefix("/*") && line.hasSuffix(" */")
                return isComment ? nil : line
            }
            isInComment = line != "*/"
            return nil
        }
    }

    private mutating func follow(_ statement: String, in importer: String) {
        var path = importer.split(separator: "/").dropLast()
        for part in statement.split(separator: "\"")[1].split(separator: "/") where part != "." {
            if part == ".." { path.removeLast() } else { path.append(part) }
        }
        let imported = path.joined(separator: "/")
        guard earlierPaths.contains(imported) else { return add(imported) }
        let names = statement.split { $0 == "{" || $0 == "}" }[1]
        earlierNames.formUnion(names.split { $0 == "," || $0 == " " })
    }
}
