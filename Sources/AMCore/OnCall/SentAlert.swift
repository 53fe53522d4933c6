/// An alert that the receiver of a link was notified of.
package struct SentAlert: Sendable {
    package let labels: LabelSet
    let alert: Alert

    /// Each use decodes them.
    package var annotations: LabelSet { alert.annotationsAndURL.annotations }
}
