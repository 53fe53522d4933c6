internal import AMConfig

extension SourceLocation {
    /// The position in a template file that an error of the template language names, as `template: NAME:LINE:` or
    /// `template: NAME:LINE:COLUMN:`. Nil if the message names no position in a file with the name of `path`.
    init?(ofTemplateError message: String, in path: String) {
        let prefix: String = "template: \(TemplateLoading.name(of: path)):"
        guard message.hasPrefix(prefix) else { return nil }
        let fields: [Int?] = message.dropFirst(prefix.count).split(separator: ":", maxSplits: 2).map {
            Int($0)
        }
        guard let line = fields.first ?? nil else { return nil }
        // The template language counts columns from 0.
        let column: Int = (fields.dropFirst().first ?? nil) ?? 0
        self.init(file: path, line: line, column: column + 1)
    }
}
