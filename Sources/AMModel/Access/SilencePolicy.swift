package import AMText

/// `silence_policy`: the requirements for silences that a client creates or changes. By default there are
/// none.
package struct SilencePolicy: Sendable {
    /// The maximum duration of a silence, measured from its start or from now, whichever is later.
    package var maxDuration: GoDuration?
    /// A pattern that the comment must contain.
    package var commentPattern: Regexp?
    /// A silence must restrict one of these labels to specific values, with `=`, or with `=~` and a list of
    /// values. If empty, no label is required.
    package var requiredLabels: [String] = []
    /// The maximum number of firing alerts that a silence may match.
    package var maxAlerts: Int?

    package init() {}
}
