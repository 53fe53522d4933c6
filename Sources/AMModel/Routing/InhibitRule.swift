import AMText

/// While a source alert fires, there are no notifications about the target alerts.
package struct InhibitRule: Sendable, Hashable {
    package var name: String
    package var source: [Matcher]
    package var target: [Matcher]
    /// Names whose values must be equal on both sides. In the order of the file, without duplicates.
    package var equal: [String]
    /// Whether both rules inhibit the same alerts. Compares strings by bytes.
    package func isSame(as other: InhibitRule) -> Bool {
        source == other.source && target == other.target
            && equal.elementsEqual(other.equal) { $0.sameBytes(as: $1) }
    }
    package init(name: String = "", source: [Matcher], target: [Matcher], equal: [String]) {
        self.name = name
        self.source = source
        self.target = target
        self.equal = equal
    }
}
