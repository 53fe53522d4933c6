package import AMText

/// An alert as text, as a client would post it: for tests, the simulation and code that creates alerts in the
/// process.
package struct PlainAlert: Sendable, Hashable {
    package var labels: LabelSet
    package var annotations: LabelSet
    /// Nil: unset.
    package var startsAt: Timestamp?
    /// Nil: unset.
    package var endsAt: Timestamp?
    package var generatorURL: String
    package init(
        labels: LabelSet, annotations: LabelSet = LabelSet(), startsAt: Timestamp? = nil,
        endsAt: Timestamp? = nil, generatorURL: String = ""
    ) {
        self.labels = labels
        self.annotations = annotations
        self.startsAt = startsAt
        self.endsAt = endsAt
        self.generatorURL = generatorURL
    }
}
