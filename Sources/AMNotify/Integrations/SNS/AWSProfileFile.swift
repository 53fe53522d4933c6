internal import AMText

/// Finds and parses the INI files that hold the profiles of the AWS tools.
struct AWSProfileFile {
    let path: String
    private let isConfig: Bool

    /// The maximum number of lines of one file.
    private static let maxLines = 10_000

    /// The configuration file, then the credentials file.
    static func all(_ variable: (String) -> String?) -> [AWSProfileFile] {
        let home = variable("HOME") ?? ""
        var files: [AWSProfileFile] = []
        for (key, name) in [("AWS_CONFIG_FILE", "config"), ("AWS_SHARED_CREDENTIALS_FILE", "credentials")] {
            let given = variable(key) ?? ""
            if given.isEmpty && home.isEmpty { continue }
            let path: String = given.isEmpty ? "\(home)/.aws/\(name)" : given
            files.append(AWSProfileFile(path: path, isConfig: name == "config"))
        }
        return files
    }

    /// Returns a profile's settings, or nil if the file lacks it. Their heading is `[name]` in the credentials
    /// file, and `[profile name]` in the configuration file.
    func values(of name: String, in text: String) -> [String: String]? {
        let headings = isConfig ? ["profile \(name)", name == "default" ? name : ""] : [name]
        var values: [String: String]?
        var isInside = false
        for line in text.split(whereSeparator: \.isNewline).prefix(Self.maxLines) {
            let line = String(line).trimmingWhiteSpace()
            if line.isEmpty || line.hasPrefix("#") || line.hasPrefix(";") { continue }
            if line.hasPrefix("[") {
                let heading = line.dropFirst().prefix { $0 != "]" }
                let normalized = heading.split(whereSeparator: \.isWhitespace).joined(separator: " ")
                isInside = !normalized.isEmpty && headings.contains(normalized)
                if isInside && values == nil { values = [:] }
                continue
            }
            guard isInside, let separator = line.firstIndex(where: { $0 == "=" || $0 == ":" }) else {
                continue
            }
            let key = String(line[..<separator]).trimmingWhiteSpace().lowercased()
            values?[key] = Self.value(line[line.index(after: separator)...])
        }
        return values
    }

    /// Returns a value without its comment and its surrounding quotes. A comment follows a space or a tab.
    /// Source: aws-sdk-go-v2 internal/ini/strings.go.
    private static func value(_ text: Substring) -> String {
        let comment: String.Index? = [" #", " ;", "\t#", "\t;"].compactMap {
            text.firstRange(of: $0)?.lowerBound
        }.min()
        let value: String = String(text[..<(comment ?? text.endIndex)]).trimmingWhiteSpace()
        let isQuoted: Bool =
            value.count > 1 && value.first == value.last && (value.first == "\"" || value.first == "'")
        return isQuoted ? String(value.dropFirst().dropLast()) : value
    }
}
