/// The error of one field's template. The message was still sent.
package struct TemplateFailure: Sendable, Equatable, CustomStringConvertible {
    /// The field's key in the configuration, such as `details.job`.
    package let field: String
    /// The template's error, with Go's text.
    package internal(set) var error: String
    /// Whether a fallback text (`PlainMessage`) replaces the field. Otherwise the field is omitted.
    package let isReplaced: Bool
    /// Whether the template has exceeded a limit, so that it may succeed with fewer alerts.
    var exceedsLimit: Bool = false

    package init(field: String, error: String, isReplaced: Bool = false) {
        self.field = field
        self.error = error
        self.isReplaced = isReplaced
    }

    package var description: String { "\(field): \(error)" }
}
