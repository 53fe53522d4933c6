package import AMText

/// A matcher of a silence. A matcher from a peer or a file may have a regular expression that does not
/// compile. It is kept and shown, but never matches.
package enum SilenceMatcher: Sendable, Hashable {
    /// A valid matcher.
    case matcher(Matcher)
    /// A matcher whose regular expression does not compile.
    case broken(name: String, op: MatchOperator, value: String)

    /// Compiles a matcher, or keeps it as a broken one.
    package init(name: String, op: MatchOperator, value: String) {
        do throws(RegexpError) {
            self = .matcher(try Matcher(name: name, op: op, value: value))
        } catch {
            self = .broken(name: name, op: op, value: value)
        }
    }

    package var name: String {
        switch self {
        case .matcher(let m): m.name
        case .broken(let name, _, _): name
        }
    }
    package var op: MatchOperator {
        switch self {
        case .matcher(let m): m.op
        case .broken(_, let op, _): op
        }
    }
    package var value: String {
        switch self {
        case .matcher(let m): m.value
        case .broken(_, _, let value): value
        }
    }
}

/// A silence. While it is active, there are no notifications about alerts that match one of its matcher sets.
package struct Silence: Sendable, Hashable {
    /// A UUID v4 as text.
    package var id: String
    /// The silence applies if all matchers of any one set match. The API makes exactly one set, in posted
    /// order.
    package var matcherSets: [[SilenceMatcher]]
    package var startsAt: Timestamp
    package var endsAt: Timestamp
    /// When it was last changed: of two records of one silence the later one wins.
    package var updatedAt: Timestamp
    package var createdBy: String
    package var comment: String
    package var annotations: LabelSet {
        didSet { terms = SilenceTerms(annotations) }
    }
    private(set) var terms: SilenceTerms
    /// When it is deleted: its end plus the retention.
    package var expiresAt: Timestamp
    /// Fields from a peer or a file that this version does not know.
    package var unknownFields = UnknownFields()

    package init(
        id: String, matcherSets: [[SilenceMatcher]], startsAt: Timestamp, endsAt: Timestamp,
        updatedAt: Timestamp,
        createdBy: String = "", comment: String = "", annotations: LabelSet = LabelSet(), expiresAt: Timestamp
    ) {
        self.id = id
        self.matcherSets = matcherSets
        self.startsAt = startsAt
        self.endsAt = endsAt
        self.updatedAt = updatedAt
        self.createdBy = createdBy
        self.comment = comment
        self.annotations = annotations
        terms = SilenceTerms(annotations)
        self.expiresAt = expiresAt
    }
}

package enum SilenceState: String, Sendable {
    case pending
    case active
    case expired
}

/// A silence as a client requests it, not compiled or checked yet.
package struct SilenceDraft: Sendable {
    /// A matcher that is not compiled yet.
    package struct DraftMatcher: Sendable, Hashable {
        package var name: String
        package var value: String
        package var op: MatchOperator
        package init(name: String, value: String, op: MatchOperator) {
            self.name = name
            self.value = value
            self.op = op
        }
    }
    /// The id of the silence to change, or empty for a new silence.
    package var id: String
    /// The one matcher set, in posted order.
    package var matchers: [DraftMatcher]
    /// When it begins. A new silence with a start in the past begins now.
    package var startsAt: Timestamp
    package var endsAt: Timestamp
    package var createdBy: String
    package var comment: String
    package var annotations: LabelSet
    /// Whether the request had no `annotations` field. The edited silence then keeps its special annotations,
    /// such as the one that makes it an acknowledgement.
    package var keepsAnnotations: Bool = false
    /// The other silences of a swap, or of an acknowledgement that is too large for one. All are stored, or none.
    package var furtherParts: [SilenceDraft] = []
    /// Whether it acknowledges only manual pages, and lasts until they end. Only the confirmation says that.
    package var outlastsPages: Bool = false
    /// The shifts that a swap gives away. It is rejected if one has changed hands since it was planned.
    var expectedShifts: [ShiftSwap.Shift] = []
    /// A warning for the client and for the log, if any.
    package var warning: String?
    /// The user of the request, if any, for the history.
    package var user: String?
    package var permission = SilencePermission.standard
    package init(
        id: String = "", matchers: [DraftMatcher], startsAt: Timestamp, endsAt: Timestamp,
        createdBy: String = "",
        comment: String = "", annotations: LabelSet = LabelSet()
    ) {
        self.id = id
        self.matchers = matchers
        self.startsAt = startsAt
        self.endsAt = endsAt
        self.createdBy = createdBy
        self.comment = comment
        self.annotations = annotations
    }
}
