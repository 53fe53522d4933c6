package import AMText

/// A silence as peers and files encode it. Its patterns are not compiled, which saves work for records that
/// are already known.
package struct SilenceRecord: Sendable, Hashable {
    /// An encoded matcher.
    package struct WireMatcher: Sendable, Hashable {
        /// 0 `=`, 1 `=~`, 2 `!=`, 3 `!~` (not the order of the API); other values come from a newer version.
        package var type: UInt64
        package var name: String
        package var pattern: String

        package init(type: UInt64, name: String, pattern: String) {
            self.type = type
            self.name = name
            self.pattern = pattern
        }
    }

    package var id = ""
    /// A silence applies if all matchers of one set match. A record from an old Alertmanager has a single
    /// list of matchers, which is decoded as one set.
    package var matcherSets: [[WireMatcher]] = []
    package var startsAt = Timestamp.zero
    package var endsAt = Timestamp.zero
    /// When it was last changed. Of two versions the later one wins.
    package var updatedAt = Timestamp.zero
    package var createdBy = ""
    package var comment = ""
    package var annotations = LabelSet()
    /// When the record may be deleted.
    package var expiresAt = Timestamp.zero
    /// Fields that this version does not know.
    package var foreign = UnknownFields()

    package init() {}

    /// The encoded form of a silence.
    package init(_ silence: Silence) {
        id = silence.id
        matcherSets = silence.matcherSets.map { set in
            set.map { WireMatcher(type: Self.type(of: $0.op), name: $0.name, pattern: $0.value) }
        }
        startsAt = silence.startsAt
        endsAt = silence.endsAt
        updatedAt = silence.updatedAt
        createdBy = silence.createdBy
        comment = silence.comment
        annotations = silence.annotations
        expiresAt = silence.expiresAt
        foreign = silence.unknownFields
    }

    /// The silence with compiled patterns. Matchers whose pattern does not compile are kept as broken ones.
    package func silence() -> Silence {
        var silence = Silence(
            id: id, matcherSets: matcherSets.map { $0.map(Self.matcher) }, startsAt: startsAt, endsAt: endsAt,
            updatedAt: updatedAt, createdBy: createdBy, comment: comment, annotations: annotations,
            expiresAt: expiresAt)
        silence.unknownFields = foreign
        return silence
    }

    private static func type(of op: MatchOperator) -> UInt64 {
        switch op {
        case .equal: 0
        case .regexp: 1
        case .notEqual: 2
        case .notRegexp: 3
        }
    }

    private static func matcher(_ wire: WireMatcher) -> SilenceMatcher {
        switch wire.type {
        case 0: SilenceMatcher(name: wire.name, op: .equal, value: wire.pattern)
        case 1: SilenceMatcher(name: wire.name, op: .regexp, value: wire.pattern)
        case 2: SilenceMatcher(name: wire.name, op: .notEqual, value: wire.pattern)
        case 3: SilenceMatcher(name: wire.name, op: .notRegexp, value: wire.pattern)
        // Treat an unknown operator as broken, so that the silence mutes nothing that its author did not
        // mean. The received bytes are kept in `foreign`.
        default: .broken(name: wire.name, op: .equal, value: wire.pattern)
        }
    }
}
