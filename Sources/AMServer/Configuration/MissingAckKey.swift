import AMCore

extension Settings {
    /// The warning for a server without `--web.ack-key-file`, or nil if no step waits for an acknowledgement. It
    /// is no configuration problem, because some teams acknowledge only in the web interface.
    var missingAckKeyWarning: LogLine? {
        guard let entry = RouteTable(self).entries.first(where: \.route.awaitsAcknowledgement) else {
            return nil
        }
        return LogLine(
            .warn,
            "Pages escalate unless somebody acknowledges, but they have no link to do so; set --web.ack-key-file",
            component: "configuration", [LogField("receiver", entry.receiver.name)])
    }
}
