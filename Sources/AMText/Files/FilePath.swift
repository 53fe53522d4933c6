/// Joins and cleans paths like Go's `path/filepath`.
package enum FilePath {
    /// Joins a relative path with the directory. Empty and absolute paths stay as they are.
    package static func join(_ directory: String, _ path: String) -> String {
        path.isEmpty || path.hasPrefix("/") ? path : clean(directory.isEmpty ? path : directory + "/" + path)
    }

    /// The directory that contains the file; `.` for a bare name.
    package static func directory(of path: String) -> String {
        guard let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) else { return "." }
        return clean(String(path[...slash]))
    }

    /// The shortest equivalent path: no `.`, no `a/..`, no repeated slash.
    package static func clean(_ path: String) -> String {
        let isRooted = path.hasPrefix("/")
        var parts: [Substring] = []
        for part in path.split(separator: "/") {
            switch part {
            case ".": continue
            case "..":
                if let last = parts.last, last != ".." {
                    parts.removeLast()
                } else if !isRooted {
                    parts.append(part)
                }
            default: parts.append(part)
            }
        }
        let joined = parts.joined(separator: "/")
        return isRooted ? "/" + joined : joined.isEmpty ? "." : joined
    }
}
