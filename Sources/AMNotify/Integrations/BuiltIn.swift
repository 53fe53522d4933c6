internal import AMTemplate
internal import AMText

/// Template helpers for the default values and the validation of integration settings.
enum BuiltIn {
    /// The text of a template that calls a built-in one with the notification's data.
    static func call(_ name: String) -> String { "{{ template \"\(name)\" . }}" }

    /// Returns the syntax error in a template, or nil if there is none. Only the functions that are built
    /// into Go's template language count as defined.
    static func syntaxFault(_ text: String) -> String? {
        TemplateSet(functions: FunctionTable([])).compile(text, as: .text).failure?.message
    }
}
