package import AMText

/// `silence_policy`: what a silence must be like when a client creates or changes it. By default any is
/// allowed.
package struct SilencePolicy: Sendable {
    /// The longest time from its start, or from now if that is later, to its end.
    package var maxDuration: GoDuration?
    /// What must be found in its comment.
    package var commentPattern: Regexp?
    /// It must pin one of these labels; empty: none is required.
    package var requiredLabels: [String] = []
    /// The most firing alerts that it may match.
    package var maxAlerts: Int?

    package init() {}
}
