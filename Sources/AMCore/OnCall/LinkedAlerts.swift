package import AMText

/// The alerts of a notification that still fire, as its link finds them.
package struct LinkedAlerts: Sendable {
    /// The receiver of the notification; empty: a reload has removed it.
    package var receiver = ""
    package var groupLabels = LabelSet()
    package var labelSets: [LabelSet] = []
    /// When the first of them began.
    package var since: Timestamp?
    /// Unmuted alerts of the group that began after the notification. The link does not hold them.
    package var newerCount = 0
    /// The running acknowledgements that hold all of them. Shape: in the order of creation.
    package var acknowledgements: [Silence] = []

    private let link: AckLink
    private static let comment = "Acknowledged with the link in a notification."

    package init(_ link: AckLink, in view: AlertmanagerView, at now: Timestamp) {
        self.link = link
        guard let group = view.group(of: link) else { return }
        receiver =
            view.settings.receivers.first { AckLink.hash(receiver: $0.name) == link.receiverHash }?.name ?? ""
        groupLabels = view.labels.set(group.labels)
        var reader = StatusReader(view, at: now)
        var (unmuted, muted): ([Alert], [Alert]) = ([], [])
        for slot in group.alerts {
            guard let alert = view.alerts[Int(slot)], !alert.times.isResolved(at: now) else { continue }
            let status = reader.status(of: slot)
            if alert.times.startsAt > link.latestStart {
                if status.isActive { newerCount += 1 }
            } else if status.isActive || status.isAcknowledged {
                unmuted.append(alert)
            } else {
                muted.append(alert)
            }
        }
        // Muted alerts were not in the notification, unless all of its alerts were muted since.
        let chosen = unmuted.isEmpty ? muted : unmuted
        labelSets = chosen.map { view.labels.set($0.labels) }
        since = chosen.map(\.times.startsAt).min()
        for number in chosen.first?.silences ?? [] {
            guard let silence = view.silences[Int(number)], silence.shownState(at: now) == .active,
                let limit = silence.acknowledgesUpTo,
                chosen.allSatisfy({ $0.times.startsAt <= limit && $0.silences.contains(number) })
            else { continue }
            acknowledgements.append(silence)
        }
    }

    /// The acknowledgement to post: a new one, or the one that a link has made, extended.
    /// Returns: nil if no matchers describe the alerts.
    package func draft(by author: String, from now: Timestamp, until end: Timestamp) -> SilenceDraft? {
        var draft = SilenceDraft(
            matchers: matchers, startsAt: now, endsAt: end, createdBy: author, comment: Self.comment,
            annotations: [SilenceAnnotation.acknowledgement: link.latestStart.rfc3339Nano()])
        let earlier = acknowledgements.last {
            $0.comment == Self.comment && ($0.acknowledgesUpTo ?? .zero) <= link.latestStart
        }
        if let earlier {
            draft.id = earlier.id
            draft.matchers = earlier.matcherSets.joined().map {
                .init(name: $0.name, value: $0.value, op: $0.op)
            }
            draft.endsAt = max(end, earlier.endsAt)
            draft.annotations = earlier.annotations
        }
        return draft.matchers.isEmpty ? nil : draft
    }

    /// The labels that the alerts have in common, and their names if these differ.
    private var matchers: [SilenceDraft.DraftMatcher] {
        var matchers = LabelSet(commonTo: labelSets).labels.map {
            SilenceDraft.DraftMatcher(name: $0.name, value: $0.value, op: .equal)
        }
        var listed = Set<ByteKey>()
        let alertNames = labelSets.map { $0["alertname"] ?? "" }.filter {
            listed.insert(ByteKey($0)).inserted
        }
        if alertNames.count > 1, !matchers.isEmpty || !alertNames.contains("") {
            let pattern = alertNames.sorted().map(Regexp.quoteMeta).joined(separator: "|")
            matchers.append(.init(name: "alertname", value: pattern, op: .regexp))
        }
        return matchers
    }
}

extension AlertmanagerView {
    /// Of several groups with the link's key, the one that notifies its receiver.
    fileprivate func group(of link: AckLink) -> Group? {
        var found: Group?
        for at in 0..<groups.count {
            guard let group = groups[at], group.keyHash == link.groupHash || group.keyHash == 0 else {
                continue
            }
            let route = routes.entries[group.route]
            let key = GroupKey.text(routeKey: route.key, labels: labels.set(group.labels))
            guard NotificationLog.hash(key) == link.groupHash else { continue }
            found = group
            if route.recipients.contains(where: { AckLink.hash(receiver: $0.name) == link.receiverHash }) {
                break
            }
        }
        return found
    }
}
