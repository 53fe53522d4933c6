/// A command line flag, and where its value is stored.
package struct Flag<Options> {
    /// The long name, without dashes.
    package let name: String
    package let help: String
    /// Whether it takes no value and has a negation, `--no-name`.
    let isToggle: Bool
    let isRepeatable: Bool
    /// The values that apply if the flag is not given.
    let defaults: [String]
    private(set) var apply: (inout Options, String) throws -> Void

    private(set) var short: Character?
    private(set) var isHidden = false
    private(set) var isRequired = false
    /// The name that the help shows for the value.
    private(set) var placeholder: String

    /// A flag `--name=TEXT`. Without a default, the option keeps its initial value.
    package static func string(
        _ name: String, _ path: WritableKeyPath<Options, String>, default text: String? = nil, help: String
    ) -> Flag {
        var flag = value(name, path, default: text, help: help) { $0 }
        if let text { flag.placeholder = Quote.quote(text) }
        return flag
    }

    /// A flag `--name=VALUE` with its own parser. The description of an error is shown to the user.
    package static func value<Value>(
        _ name: String, _ path: WritableKeyPath<Options, Value>, default text: String? = nil, help: String,
        parse: @escaping (String) throws -> Value
    ) -> Flag {
        Flag(
            name: name, help: help, isToggle: false, isRepeatable: false, defaults: text.map { [$0] } ?? [],
            apply: { options, text in options[keyPath: path] = try parse(text) },
            placeholder: text.flatMap { $0.isEmpty ? nil : $0 } ?? name.uppercased())
    }

    /// A flag `--name=TEXT` that may be repeated. The defaults apply only if it is not given at all.
    package static func strings(
        _ name: String, _ path: WritableKeyPath<Options, [String]>, default texts: [String] = [], help: String
    ) -> Flag {
        Flag(
            name: name, help: help, isToggle: false, isRepeatable: true, defaults: texts,
            apply: { options, text in options[keyPath: path].append(text) },
            placeholder: texts.isEmpty ? name.uppercased() : texts.joined(separator: ","))
    }

    /// A flag `--name` with its negation `--no-name`.
    package static func toggle(
        _ name: String, _ path: WritableKeyPath<Options, Bool>, default isOn: Bool = false, help: String
    ) -> Flag {
        Flag(
            name: name, help: help, isToggle: true, isRepeatable: false, defaults: [isOn ? "true" : "false"],
            apply: { options, text in options[keyPath: path] = text == "true" }, placeholder: "")
    }

    /// Adds a short name.
    package func short(_ letter: Character) -> Flag { with { $0.short = letter } }
    /// Hides the flag in the help.
    package func hidden() -> Flag { with { $0.isHidden = true } }
    /// Makes the flag mandatory.
    package func required() -> Flag { with { $0.isRequired = true } }
    /// Sets the name that the help shows for the value.
    package func placeholder(_ word: String) -> Flag { with { $0.placeholder = word } }

    /// Returns a flag that also records its raw values in the dictionary at `path`, under the flag's name. A
    /// hidden flag records nothing.
    package func recorded(in path: WritableKeyPath<Options, [String: [String]]>) -> Flag {
        if isHidden { return self }
        return with {
            $0.apply = { options, text in
                try apply(&options, text)
                options[keyPath: path][name, default: []].append(text)
            }
        }
    }

    private func with(_ change: (inout Flag) -> Void) -> Flag {
        var copy = self
        change(&copy)
        return copy
    }

    /// The flag as the help shows it.
    var usage: String {
        isToggle ? "--[no-]\(name)" : "--\(name)=\(placeholder)" + (isRepeatable ? " ..." : "")
    }
}

/// An error in the command line.
package struct FlagError: Error, Sendable, Equatable, CustomStringConvertible {
    /// The error message without the program's name.
    package let text: String

    package init(_ text: String) { self.text = text }

    package var description: String { text }

    /// A parser for a flag that accepts one of the given words.
    package static func oneOf(_ choices: [String]) -> (String) throws(FlagError) -> String {
        { (text) throws(FlagError) in
            if choices.contains(text) { return text }
            throw FlagError("enum value must be one of \(choices.joined(separator: ",")), got '\(text)'")
        }
    }
}
