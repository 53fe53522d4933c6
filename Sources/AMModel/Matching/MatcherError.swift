/// The error of an invalid matcher or list of matchers.
package struct MatcherError: Error, Sendable, Hashable {
    /// Alertmanager's message for this error.
    package let text: String
    package init(text: String) { self.text = text }
}
