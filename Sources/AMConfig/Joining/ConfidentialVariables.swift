/// The environment variables that were used in the confidential scope. Their names do not tell which of them
/// are secrets, so all are.
struct ConfidentialVariables: Sendable {
    /// In the order of the files.
    private(set) var values: [Secret] = []
    /// Each text that has variables, with the mask in their place. This also hides a value that is too short
    /// to be searched for.
    private(set) var maskedTexts: [String: String] = [:]

    init() {}

    init(_ expansion: VariableExpansion, in document: YAMLDocument) {
        guard !expansion.uses.isEmpty else { return }
        let uses: [SourceLocation: [VariableExpansion.Use]] = Dictionary(grouping: expansion.uses) {
            $0.location
        }
        for node in document.confidentialScalars {
            let location: SourceLocation = SourceLocation(node)
            guard let own = uses[location] else { continue }
            values += own.map { Secret($0.value) }
            maskedTexts[node.value] = expansion.maskedTexts[location]
        }
    }

    /// The distinct values that are long enough to be redacted in any text, sorted.
    var redactable: [Secret] {
        Set(values).filter { $0.revealed.utf8.count >= Secret.minRedactedLength }
            .sorted { $0.revealed < $1.revealed }
    }
}
