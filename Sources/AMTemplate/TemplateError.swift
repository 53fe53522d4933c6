/// Why a template is invalid or could not be rendered, with Go's error message.
package struct TemplateError: Error, Hashable, Sendable {
    /// When the error occurred.
    package enum Stage: Hashable, Sendable {
        /// The text is not a valid template.
        case parsing
        /// The HTML around an action makes it impossible to escape its value.
        case escaping
        /// A value or a function failed.
        case execution
    }

    package let stage: Stage
    /// The complete text: `template: :1:3: executing "" at <.Nope>: can't evaluate field …`.
    package let message: String

    package init(_ stage: Stage, _ message: String) {
        self.stage = stage
        self.message = message
    }
}

/// Why a function or method failed: the text after `error calling NAME: `.
package struct TemplateCallError: Error, Hashable, Sendable {
    package let message: String

    package init(_ message: String) { self.message = message }
}
