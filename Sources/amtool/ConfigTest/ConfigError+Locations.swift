import AMConfig

extension ConfigError {
    /// The error message with file locations: one line for each YAML type error, or else a single line.
    func locatedLines(in file: String) -> [String] {
        if namesFiles { return text.split(separator: "\n").map(String.init) }
        let heading = "yaml: unmarshal errors:\n"
        guard text.hasPrefix(heading) else {
            let position = (self.location ?? stop).map { ":\($0.line):\($0.column)" } ?? ""
            return ["\(file)\(position): \(text)"]
        }
        return text.dropFirst(heading.count).split(separator: "\n").map { line in
            let content = line.drop { $0 == " " }
            guard content.hasPrefix("line "), let colon = content.firstRange(of: ": ") else {
                return "\(file): \(content)"
            }
            let number = content[..<colon.lowerBound].dropFirst("line ".count)
            return "\(file):\(number): \(content[colon.upperBound...])"
        }
    }
}
