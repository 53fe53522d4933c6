package import AMBytes

/// The format options that all nodes of a cluster share.
package struct WireForm: Sendable, Hashable {
    /// The cluster label on each packet and stream: up to 255 bytes, or empty for none.
    package let label: [UInt8]
    /// How signed integers are written. Both forms are read.
    package var dialect: MessagePackDialect
    /// Whether packets and streams are compressed. Compressed ones can always be read.
    package var isCompressing: Bool

    /// The format of current releases.
    package init(label: [UInt8] = [], dialect: MessagePackDialect = .v2, isCompressing: Bool = true) {
        precondition(label.count <= GossipLimits.label, "a label has at most 255 bytes")
        self.label = label
        self.dialect = dialect
        self.isCompressing = isCompressing
    }

    /// The size of the label header in each packet, in bytes.
    var labelOverhead: Int { label.isEmpty ? 0 : 2 + label.count }
}
