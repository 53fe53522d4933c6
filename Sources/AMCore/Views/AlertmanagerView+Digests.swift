package import AMText

extension ContentDigest {
    /// Adds everything that the API shows of an alert. Its receivers are added only as an index, so digests
    /// are comparable only while the configuration stays the same.
    mutating func add(_ alert: ShownAlert, _ status: AlertStatus) {
        add(alert.fingerprint.rawValue)
        add(alert.times.startsAt)
        add(alert.times.endsAt)
        add(alert.times.updatedAt)
        add(alert.routeSet)
        add(alert.content.storedDetailsHash)
        add(status.silencedBy)
        add(status.inhibitedBy?.rawValue ?? 0)
    }

    /// Adds the version and the state of a silence.
    fileprivate mutating func add(_ silence: Silence, at now: Timestamp) {
        add(silence.id)
        add(silence.updatedAt)
        add(silence.endsAt)
        add(silence.state(at: now).rawValue)
    }
}

extension AlertmanagerView {
    /// The digest of a list of alerts.
    package func digest(of slots: [AlertSlot], at now: Timestamp) -> ContentDigest {
        var digest = ContentDigest()
        var reader = StatusReader(self, at: now)
        for slot in slots {
            if let alert = shown(slot) { digest.add(alert, reader.status(of: slot)) }
        }
        return digest
    }

    /// The digest of a list of groups. It covers all their alerts, even those that the query filtered out,
    /// because the templates in a route's `labels` are rendered with all alerts of the group.
    package func digest(of listed: [ListedGroup], at now: Timestamp) -> ContentDigest {
        var digest = digest(of: listed.flatMap { groups[$0.index]?.alerts ?? [] }, at: now)
        for group in listed {
            digest.add(group.route)
            digest.add(group.alerts.count)
            digest.add(group.mutedBy)
        }
        return digest
    }

    /// The digest of all silences.
    package func silencesDigest(at now: Timestamp) -> ContentDigest {
        var digest = ContentDigest()
        for number in silences.indices {
            if let silence = silences[number] { digest.add(silence, at: now) }
        }
        return digest
    }
}
