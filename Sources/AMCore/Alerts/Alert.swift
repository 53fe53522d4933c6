/// An alert in the table: its identity and times, and the routes, silences and inhibition rules that it
/// matches, so that each of them is matched once.
package struct Alert: Sendable, Packable {
    // In this order the fields take 112 bytes.

    package var fingerprint: Fingerprint
    var content: AlertContent
    package var times: AlertTimes
    /// The routes that it matches, as an index into `RouteSets`.
    package var routeSet: UInt32 = 0
    /// Groups that contain it, by index. In the order it was inserted; usually one.
    package var groups: SlotList<GroupIndex> = []
    /// The inhibition rules whose target side it matches, as a number in `InhibitionTable`, or 0 if there are
    /// none.
    package var inhibitedAs: UInt32 = 0
    /// Numbers of the silences that match it, in order of creation. The list has all that have not ended. It
    /// also has the few ended ones that show when the alert was last muted, acknowledged or escalated
    /// (`EndedSilences`).
    package var silences: ContiguousArray<SilenceNumber> = []
    /// Where it is listed as a source in `InhibitionTable`: one element for each source side of a rule that
    /// it matches.
    package var inhibits: ContiguousArray<InhibitionPosition> = []

    package var labels: LabelRun { content.labels }
    /// Annotations and generator URL, decoded at each call. They are encoded like the details of `AlertBody`.
    package var details: [UInt8] { content.details }

    var packed: PackedBytes {
        get { content.labels.bytes }
        set { content.labels.bytes = newValue }
    }

    /// Annotations and generator URL as text.
    package var annotationsAndURL: (annotations: LabelSet, generatorURL: String) { content.annotationsAndURL }
}

/// Where `InhibitionTable` lists an alert that matches the source matchers (the source side) of a rule.
package struct InhibitionPosition: Sendable, Hashable {
    package var side: UInt32
    /// The bucket of sources that have the same `equal` labels.
    package var bucket: UInt32
    /// The alert's index in the bucket's list of sources that match the same sides of the rules.
    package var position: UInt32

    /// For an alert that matches a source side but must not inhibit, such as a manual page. It is in no
    /// bucket.
    static func inactive(side: UInt32) -> InhibitionPosition {
        InhibitionPosition(side: side, bucket: .max, position: 0)
    }

    var isActive: Bool { bucket != .max }
}
