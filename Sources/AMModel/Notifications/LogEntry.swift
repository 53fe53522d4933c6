package import AMText

/// Identifies an entry of the notification log: a group and one integration of one receiver.
package struct LogKey: Sendable, Hashable {
    /// The result of `GroupKey.text`.
    package var groupKey: String
    package var receiver: String
    /// The kind of integration, e.g. `webhook`.
    package var integration: String
    /// Its index among the integrations of its kind in the receiver, from 0.
    package var index: Int
    package init(groupKey: String, receiver: String, integration: String, index: Int) {
        self.groupKey = groupKey
        self.receiver = receiver
        self.integration = integration
        self.index = index
    }

    package init(_ groupKey: String, _ id: IntegrationID) {
        self.init(groupKey: groupKey, receiver: id.receiver, integration: id.kind, index: id.index)
    }

    package init(_ groupKey: String, _ receiver: Receiver, _ integration: IntegrationRef) {
        self.init(groupKey, IntegrationID(integration, of: receiver))
    }

    package var integrationID: IntegrationID {
        IntegrationID(receiver: receiver, kind: integration, index: index)
    }

    /// Compares bytes, because Swift's `==` treats composed and decomposed characters as equal.
    package static func == (a: LogKey, b: LogKey) -> Bool {
        a.index == b.index && a.groupKey.sameBytes(as: b.groupKey) && a.receiver.sameBytes(as: b.receiver)
            && a.integration.sameBytes(as: b.integration)
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(digest) }

    package var digest: UInt64 {
        var digest = ContentDigest()
        digest.add(TextHash.of(groupKey))
        digest.add(TextHash.of(receiver))
        digest.add(TextHash.of(integration))
        digest.add(index)
        return digest.value
    }

    /// The key as peers and snapshot files have it: `GROUPKEY:RECEIVER/KIND/INDEX`.
    package var text: String { "\(groupKey):\(receiver)/\(integration)/\(index)" }
}

/// A value that an integration keeps with its entry (e.g. the id of a message it edits later).
package enum ReceiverValue: Sendable, Hashable {
    case text(String)
    case int(Int64)
    case double(Double)
}

/// The last notification of an integration about a group: hashes of its alerts, so that nothing is sent
/// twice.
package struct LogEntry: Sendable, Hashable {
    package var key: LogKey
    /// When it was sent.
    package var timestamp: Timestamp
    /// Hashes (`AlertHash`) of the alerts reported as firing. In the order of the notification.
    package var firing: [UInt64]
    /// Hashes of the alerts reported as resolved.
    package var resolved: [UInt64]
    /// The values that the integration stored. Sorted by key.
    package var receiverValues: [ReceiverPair]
    /// When it is deleted.
    package var expiresAt: Timestamp
    /// Fields from a peer or a file that this version does not know.
    package var unknownFields = UnknownFields()
    /// Hashes of alerts that the receiver still believes to be firing, although they are no longer in
    /// `firing`. If they fire, they must be notified again. Either they have been resolved without a
    /// notification, or, in a group that uses on-call features, a later notification omitted them because
    /// they were muted. Each node computes this list itself.
    package var stillOpen: [UInt64] = []

    /// Hashes of the alerts that were reported as firing and not yet as resolved.
    package var openAlerts: [UInt64] { stillOpen.isEmpty ? firing : firing + stillOpen }

    /// A named value of an integration.
    package struct ReceiverPair: Sendable, Hashable {
        package var key: String
        package var value: ReceiverValue
        package init(key: String, value: ReceiverValue) {
            self.key = key
            self.value = value
        }
    }

    package init(
        key: LogKey, timestamp: Timestamp, firing: [UInt64], resolved: [UInt64],
        receiverValues: [ReceiverPair] = [], expiresAt: Timestamp
    ) {
        self.key = key
        self.timestamp = timestamp
        self.firing = firing
        self.resolved = resolved
        self.receiverValues = receiverValues
        self.expiresAt = expiresAt
    }
}
