/// Why the cluster's sockets cannot be opened or used as the flags require, with Alertmanager's error
/// message.
package struct GossipTransportError: Error, Sendable, Equatable, CustomStringConvertible {
    package var text: String

    package init(_ text: String) { self.text = text }

    package var description: String { text }
}

/// Something that an operator may want to see; the transport itself writes no log. Each kind is reported at
/// most once in ten seconds.
package struct GossipTransportNotice: Sendable, Equatable {
    /// Whether the event causes a loss, such as dropped packets.
    package var isWarning: Bool
    package var text: String
}
