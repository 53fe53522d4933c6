/// A receiver as the engine sees it.
package struct Receiver: Sendable, Hashable {
    package var name: String
    /// Labels of the receiver, without the built-in `name`.
    package var labels: LabelSet
    /// In the order of the integration catalogue, then of the file.
    package var integrations: [IntegrationRef]
    package init(name: String, labels: LabelSet = LabelSet(), integrations: [IntegrationRef] = []) {
        self.name = name
        self.labels = labels
        self.integrations = integrations
    }
}
