package import AMText

/// An alert with plain strings, as a client would post it. It is used by tests, the simulation and code that
/// creates alerts inside the process.
package struct PlainAlert: Sendable, Hashable {
    package var labels: LabelSet
    package var annotations: LabelSet
    package var startsAt: Timestamp?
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
