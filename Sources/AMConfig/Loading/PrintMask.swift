internal import AMText

/// Masks the secrets of a printed configuration that are not in a secret setting: the values of environment
/// variables, and of fields, headers and URL parameters with the name of a secret.
struct PrintMask {
    private let variables: ConfidentialVariables
    private let redactor: SecretRedactor
    /// The values that were masked because of their names, in the order of printing.
    private(set) var named: [Secret] = []

    init(_ variables: ConfidentialVariables) {
        self.variables = variables
        let values: [String] = variables.redactable.map(\.revealed)
        // A URL is printed in its normal form, without its password.
        let urls: [String] = values.compactMap { try? GoURL(parsing: $0) }.filter { !$0.host.isEmpty }
            .map(\.redacted)
        redactor = SecretRedactor(hiding: values + urls)
    }

    /// - Parameter isNamed: Whether `output` is below a key with the name of a secret.
    mutating func masked(_ output: YAMLOutput, in scope: SecretScope, isNamed: Bool = false) -> YAMLOutput {
        switch output {
        case .null, .secret, .literal("true"), .literal("false"), .text(""): return output
        case .literal(let number):
            guard scope == .confidential else { return output }
            if isNamed { return .text(hide(number)) }
            return redactor.hide(number) == number ? output : .text(Secret.mask)
        case .text(let text):
            guard scope == .confidential else { return output }
            if isNamed && !Self.isComputed(text) { return .text(hide(text)) }
            return .text(maskingParameters(in: redactor.hide(variables.maskedTexts[text] ?? text)))
        case .list(let elements): return .list(elements.map { masked($0, in: scope, isNamed: isNamed) })
        case .map(let pairs):
            return .map(
                pairs.map { pair in
                    var isSecret: Bool = isNamed
                    if case .text(let name) = pair.key, Secret.isName(name) { isSecret = true }
                    let value: YAMLOutput = masked(pair.value, in: scope, isNamed: isSecret)
                    return YAMLOutput.Pair(key: pair.key, value: value)
                })
        case .fields(let entries):
            return .fields(
                entries.map { entry in
                    guard let inner = scope.below(entry.key) else { return entry }
                    // The `files` of a header are only paths.
                    let value = masked(entry.value, in: inner, isNamed: isNamed && entry.key != "files")
                    return YAMLOutput.Entry(
                        key: entry.key, isFlow: entry.isFlow, hasFileVariant: entry.hasFileVariant,
                        value: value)
                })
        }
    }

    private mutating func hide(_ value: String) -> String {
        if value != Secret.mask { named.append(Secret(value)) }
        return Secret.mask
    }

    /// Whether a text is one template action without a string, such as `{{ .GroupKey }}`.
    private static func isComputed(_ text: String) -> Bool {
        text.hasPrefix("{{") && text.hasSuffix("}}")
            && !text.dropFirst(2).dropLast(2).contains { "{}\"`".contains($0) }
    }

    /// Masks the values of secret parameters in any text, because a template with a URL cannot be parsed.
    private mutating func maskingParameters(in text: String) -> String {
        guard let query = text.utf8.firstIndex(of: UInt8(ascii: "?")) else { return text }
        var out: [UInt8] = Array(text.utf8[..<query])
        var rest: ArraySlice<UInt8> = Array(text.utf8[query...])[...]
        while let byte = rest.popFirst() {
            out.append(byte)
            guard "?&".utf8.contains(byte) else { continue }
            let name: ArraySlice<UInt8> = rest.prefix { !Self.endsValue($0) && !"=?".utf8.contains($0) }
            guard rest.dropFirst(name.count).first == UInt8(ascii: "="),
                Secret.isName(String(decoding: name, as: UTF8.self))
            else { continue }
            let value: ArraySlice<UInt8> = rest.dropFirst(name.count + 1).prefix { !Self.endsValue($0) }
            guard !value.isEmpty else { continue }
            out += name
            out += ("=" + hide(String(decoding: value, as: UTF8.self))).utf8
            rest = rest[value.endIndex...]
        }
        return String(decoding: out, as: UTF8.self)
    }

    /// Whether a byte ends the literal value of a parameter. A brace begins a template action.
    private static func endsValue(_ byte: UInt8) -> Bool { byte <= 0x20 || "&#\"{".utf8.contains(byte) }
}
