/// The level of an alert's `severity` label, the most severe first. An unknown word may be serious, so it
/// ranks above `info`. `model/severity.js` of the web interface has the same words.
package enum Severity: Comparable, Hashable, Sendable {
    case critical, error, warning, other, info, unset

    package init(_ value: String) {
        switch value.lowercased().filter({ !"-_ ".contains($0) }) {
        case "critical", "crit", "page", "pager", "paging", "fatal", "emergency", "emerg", "disaster",
            "urgent",
            "p0", "p1", "sev0", "sev1":
            self = .critical
        case "error", "err", "high", "major", "p2", "sev2": self = .error
        case "warning", "warn", "medium", "moderate", "average", "minor", "ticket", "p3", "sev3":
            self = .warning
        case "info", "information", "informational", "notice", "low", "debug", "p4", "p5", "sev4", "sev5":
            self = .info
        case "", "none": self = .unset
        default: self = .other
        }
    }
}
