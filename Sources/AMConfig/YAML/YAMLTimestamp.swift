internal import AMText

/// Recognises strings that YAML 1.1 reads as dates and times.
/// Source: yaml.v2 resolve.go (parseTimestamp).
enum YAMLTimestamp {
    private static let layouts: [GoTimeLayout] = [
        "2006-1-2T15:4:5.999999999Z07:00", "2006-1-2t15:4:5.999999999Z07:00", "2006-1-2 15:4:5.999999999",
        "2006-1-2",
    ].map { (text: String) in GoTimeLayout(text) }

    static func isTimestamp(_ text: String) -> Bool {
        // Most strings that begin with a digit are numbers or durations, and fail here.
        text.utf8.dropFirst(4).first == UInt8(ascii: "-") && layouts.contains { (try? $0.parse(text)) != nil }
    }
}
