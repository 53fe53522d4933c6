package import AMText

/// The acknowledgements that the button of a link posts.
extension LinkedAlerts {
    static let comment = "Acknowledged with the link in a notification."
    static let buttonComment = "Acknowledged with the button of a notification."
    /// Appended to a comment that the user has written.
    fileprivate static let commentSuffix = " (acknowledged with the link)"

    /// Whether a link or a button has made the acknowledgement with this comment.
    static func isOfLink(comment text: String) -> Bool {
        text == comment || text == buttonComment || text.hasSuffix(commentSuffix)
    }

    /// When the last of the alerts ends, or nil unless all of them are manual pages.
    package var endOfPages: Timestamp? {
        let all: [Alert] = alerts + parts.flatMap(\.alerts)
        return DefaultAcknowledgement.endOfPages(zip(labelSets, all).map { ($0, $1.times.endsAt) })
    }

    /// Whether all alerts are manual pages that an acknowledgement with this end keeps from paging again.
    package func arePages(endingBy end: Timestamp) -> Bool { endOfPages.map { $0 < end } ?? false }

    /// When an acknowledgement ends for which nobody has chosen a duration.
    package func defaultEnd(from now: Timestamp, _ settings: Settings) -> Timestamp {
        DefaultAcknowledgement.end(
            from: now, endOfPages: endOfPages, maxDuration: settings.silencePolicy?.maxDuration)
    }

    /// Returns the acknowledgements to post: extensions of those that a link has made before, and new ones
    /// for the alerts that do not fit into them. All but the first are in `SilenceDraft.furtherParts`.
    /// - Parameters:
    ///   - channel: Where the button was, or nil for the link's web page.
    ///   - comment: The user's comment. If it is empty, an extension keeps the earlier one.
    ///   - sizeLimit: The maximum size of a silence in bytes, or 0 for no limit.
    /// - Returns: The draft, or nil if no matchers describe the alerts.
    package func draft(
        by author: String, via channel: AckChannel? = nil, from now: Timestamp, until end: Timestamp,
        comment: String = "", sizeLimit: Int = 0
    ) -> SilenceDraft? {
        let drafts = (parts.isEmpty ? [self] : parts).flatMap {
            $0.silences(
                by: author, via: channel, from: now, until: end, comment: comment, sizeLimit: sizeLimit)
        }
        guard var first = drafts.first else { return nil }
        first.furtherParts = Array(drafts.dropFirst())
        first.outlastsPages = drafts.map(\.endsAt).min().map(arePages) ?? false
        return first
    }

    /// Returns the acknowledgements for the alerts of one group, or none if no matchers describe them.
    private func silences(
        by author: String, via channel: AckChannel?, from now: Timestamp, until end: Timestamp,
        comment: String, sizeLimit: Int
    ) -> [SilenceDraft] {
        // An acknowledgement covers the alerts that began up to `limit`. If an alert was posted without
        // `startsAt`, its start can move forward with each update, and `link.latestStart` may no longer cover
        // it. So use `end` in that case. The engine lowers it to the latest start among the alerts.
        let limit = alerts.contains(where: \.times.hasMovingStart) ? end : link.latestStart
        var blank = SilenceDraft(
            matchers: matchers, startsAt: now, endsAt: end, createdBy: author,
            comment: channel == nil ? Self.comment : Self.buttonComment,
            annotations: [SilenceAnnotation.acknowledgement: limit.rfc3339Nano()])
        if !comment.isEmpty { blank.comment = comment + Self.commentSuffix }
        blank.annotations.set(SilenceAnnotation.channel, to: channel?.rawValue)
        var parts = extendableAcknowledgements.compactMap {
            Part(extending: $0.silence, like: blank, limit, sizeLimit)
        }
        let listed = Set(parts.flatMap(\.listed))
        for (alert, labels) in zip(alerts, labelSets) where !listed.contains(alert.fingerprint) {
            if let withSpace = parts.lastIndex(where: { $0.accepts(labels) }) {
                parts[withSpace].listed.append(alert.fingerprint)
            } else {
                guard !blank.matchers.isEmpty else { return [] }
                parts.append(Part(blank, listed: [alert.fingerprint], sizeLimit: sizeLimit))
            }
        }
        return parts.map(\.draft)
    }

    private var matchers: [SilenceDraft.DraftMatcher] {
        SharedSelector(labelSets).matchers.map { .init(name: $0.name, value: $0.value, op: $0.op) }
    }
}

extension Silence {
    /// An acknowledgement's comment without the words that links, buttons, amtool and the web interface fill in.
    var writtenComment: String {
        let suffix = LinkedAlerts.commentSuffix
        if comment.hasSuffix(suffix) { return String(comment.dropLast(suffix.count)) }
        return LinkedAlerts.isOfLink(comment: comment) || ["Acknowledged", "Acknowledged."].contains(comment)
            ? "" : comment
    }
}

/// One of the silences that make up an acknowledgement. Each can list only a limited number of alerts.
private struct Part {
    var listed: [Fingerprint]
    private let unlisted: SilenceDraft
    /// How many alerts it may list.
    private let capacity: Int
    /// The existing silence that this part extends, if any. Its matchers may be narrower than the link's.
    private var earlier: Silence?

    init(_ draft: SilenceDraft, listed: [Fingerprint], sizeLimit: Int) {
        self.listed = listed
        unlisted = draft
        let room = sizeLimit > 0 ? (sizeLimit - draft.sizeWithoutList) / AlertList.sizeOfEntry : .max
        capacity = min(room, AlertList.upperLimit)
    }

    /// Returns nil if the silence would be too large with the new author.
    init?(extending earlier: Silence, like blank: SilenceDraft, _ limit: Timestamp, _ sizeLimit: Int) {
        var draft = blank
        draft.id = earlier.id
        let suffix = LinkedAlerts.commentSuffix
        if earlier.comment.hasSuffix(suffix), !blank.comment.hasSuffix(suffix) {
            draft.comment = earlier.comment
        }
        draft.matchers = earlier.matcherSets.joined().map { .init(name: $0.name, value: $0.value, op: $0.op) }
        draft.endsAt = max(blank.endsAt, earlier.endsAt)
        draft.annotations = earlier.annotations
        draft.annotations.set(SilenceAnnotation.escalated, to: nil)
        draft.annotations.set(SilenceAnnotation.channel, to: blank.annotations[SilenceAnnotation.channel])
        draft.annotations.set(
            SilenceAnnotation.acknowledgement, to: max(limit, earlier.acknowledgesUpTo ?? limit).rfc3339Nano()
        )
        self.init(draft, listed: (earlier.terms.listedAlerts ?? []).sorted(), sizeLimit: sizeLimit)
        self.earlier = earlier
        if listed.count > capacity { return nil }
    }

    func accepts(_ labels: LabelSet) -> Bool { listed.count < capacity && earlier?.matches(labels) != false }

    var draft: SilenceDraft {
        var draft = unlisted
        draft.annotations.set(SilenceAnnotation.alerts, to: AlertList.text(of: listed))
        return draft
    }
}

extension SilenceDraft {
    /// The maximum size in bytes of the acknowledgement with an empty list of alerts.
    fileprivate var sizeWithoutList: Int {
        let upperLimit = Timestamp(seconds: endsAt.seconds, nanoseconds: 999_999_999)
        var annotations = annotations
        annotations.set(SilenceAnnotation.acknowledgement, to: upperLimit.rfc3339Nano())
        annotations.set(SilenceAnnotation.alerts, to: "")
        let silence = Silence(
            id: UUIDText.make(high: 0, low: 0),
            matcherSets: [matchers.map { SilenceMatcher(name: $0.name, op: $0.op, value: $0.value) }],
            startsAt: upperLimit, endsAt: upperLimit, updatedAt: upperLimit, createdBy: createdBy,
            comment: comment,
            annotations: annotations, expiresAt: upperLimit)
        // The length prefixes in front of the list need more bytes as it grows.
        let lengths = 8
        return ClusterCodec.size(of: silence) + lengths
    }
}
