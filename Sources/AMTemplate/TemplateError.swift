/// Why a template is invalid or could not be rendered, with Go's error message.
package struct TemplateError: Error, Hashable, Sendable {
    package enum Kind: Hashable, Sendable {
        /// The text is not a valid template.
        case parsing
        /// The HTML around an action makes it impossible to escape its value.
        case escaping
        /// A value or a function failed.
        case execution
        /// The rendering has exceeded a limit on its work or its memory, so it may succeed with less data.
        case limit
    }

    package let kind: Kind
    /// The complete text: `template: :1:3: executing "" at <.Nope>: can't evaluate field …`.
    package let message: String

    package init(_ kind: Kind, _ message: String) {
        self.kind = kind
        self.message = message
    }
}

/// Why a function or method failed: the text after `error calling NAME: `.
package struct TemplateCallError: Error, Hashable, Sendable {
    package let message: String
    /// The kind of the `TemplateError` that it causes.
    package let kind: TemplateError.Kind

    package init(_ message: String, _ kind: TemplateError.Kind = .execution) {
        self.message = message
        self.kind = kind
    }
}
