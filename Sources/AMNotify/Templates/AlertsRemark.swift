internal import AMModel
internal import AMText

/// What a reader must learn although the message is too long to show it, such as
/// `36 firing, 5 resolved. New: DiskFull (critical) on node-900.` It comes from the alerts, so it is true
/// whatever the template prints. All its texts are unescaped.
struct AlertsRemark {
    /// `labels` limits how many labels describe an alert besides its host, `alerts` how many alerts of its name are
    /// compared to choose them, and `length` the Unicode scalars of a value.
    private static let limits: (labels: Int, alerts: Int, length: Int) = (labels: 3, alerts: 30, length: 80)

    private let notification: Notification
    private var counts: String = ""
    /// A sentence for each named alert, the most important first.
    private var names: [String] = []

    init(_ notification: Notification) {
        self.notification = notification
        // The alert of a handover notice only carries its text.
        guard notification.reason != .handover else { return }
        let alerts: [NotifiedAlert] = notification.alerts
        let (firing, resolved): ([NotifiedAlert], [NotifiedAlert]) = (
            alerts.filter { !$0.isResolved }, alerts.filter(\.isResolved)
        )
        counts =
            [(firing.count, "firing"), (resolved.count, "resolved")].filter { $0.0 > 0 }
            .map { "\($0) \($1)" }.joined(separator: ", ") + "."
        let isSilence: Bool = notification.reason == .silenced
        let held: [NotifiedAlert] = firing.filter { $0.state == (isSilence ? .silenced : .acknowledged) }
        let named: [(String, NotifiedAlert?)]
        if notification.reason.isNotice, !held.isEmpty {
            counts = "\(held.count) \(isSilence ? "silenced" : "acknowledged") of " + counts
            named = [("Latest", Self.latest(of: held))]
        } else {
            let new: [NotifiedAlert] = firing.filter(\.isNew)
            named = [
                (new.isEmpty ? "Firing" : "New", Self.mostSevere(of: new.isEmpty ? firing : new)),
                ("Resolved", Self.mostSevere(of: resolved)),
            ]
        }
        names = named.compactMap { word, alert in alert.map { "\(word): \(description(of: $0))." } }
    }

    /// The remark in ever shorter versions: it drops the names first, and then the link.
    /// - Parameter hasLink: Whether it ends with the link that acknowledges.
    func versions(hasLink: Bool) -> [String] {
        let sentences: [String] = (0...names.count).reversed().map {
            ([counts] + names.prefix($0)).joined(separator: " ")
        }
        return hasLink ? sentences.map { $0 + "\n" + notification.ackLine } + [counts] : sentences
    }

    /// An alert of the latest silence or acknowledgement.
    private static func latest(of alerts: [NotifiedAlert]) -> NotifiedAlert? {
        func heldAt(_ alert: NotifiedAlert) -> Timestamp? { alert.silence?.startsAt ?? alert.acknowledgedAt }
        let last: Timestamp? = alerts.compactMap(heldAt).max()
        return mostSevere(of: alerts.filter { heldAt($0) == last })
    }

    /// A tie goes to an unacknowledged alert, and then to the first.
    private static func mostSevere(of alerts: [NotifiedAlert]) -> NotifiedAlert? {
        var parsed: [String: Severity] = [:]
        let ranks: [(Severity, PageSummary.State)] = alerts.map { alert in
            let word: String = alert.withoutBorrowedLabels.labels["severity"] ?? ""
            let severity: Severity = parsed[word] ?? Severity(word)
            parsed[word] = severity
            return (severity, alert.state)
        }
        return alerts.indices.min { ranks[$0] < ranks[$1] }.map { alerts[$0] }
    }

    /// For example `DiskFull (critical) on node-900, device=sda`.
    private func description(of alert: NotifiedAlert) -> String {
        let title: String = PageSummary([alert]).kinds[0].title
        let labels: LabelSet = alert.labels
        if labels.isManualPage { return "\(title) \"\(Self.line(alert.headline))\"" }
        let host: String? = AlertLocation.hostLabels.compactMap { labels[$0] }.first
        let others: [String] = objectLabels(of: labels, hasHost: host != nil).map {
            "\(Self.line($0))=\(Self.line(labels[$0] ?? ""))"
        }
        let place: [String] = (host.map { [Self.line($0)] } ?? []) + others
        return place.isEmpty ? title : "\(title) on \(place.joined(separator: ", "))"
    }

    /// The labels that distinguish the alert from the others, because its host may be only the exporter that
    /// reports a pod or a queue. Labels that all alerts share are used only if nothing else says where it is.
    private func objectLabels(of labels: LabelSet, hasHost: Bool) -> [String] {
        let alerts: [NotifiedAlert] = notification.alerts
        let shared: LabelSet = alerts.count > 1 ? CommonLabels.labels(of: alerts) : notification.groupLabels
        var compared: [LabelSet] = [labels]
        for alert in alerts where compared.count < Self.limits.alerts {
            let other: LabelSet = alert.labels
            if other["alertname"] == labels["alertname"] { compared.append(other) }
        }
        let all: [String] = LabelOrder(of: compared, shared: shared).names.filter {
            labels[$0] != nil && !AlertLocation.hostLabels.contains($0)
        }
        let own: [String] = all.filter { shared[$0] == nil }
        return Array((own.isEmpty && !hasHost ? all : own).prefix(Self.limits.labels))
    }

    private static func line(_ text: String) -> String { PageSummary.line(text, limit: limits.length) }
}

extension Notification {
    /// The link that acknowledges, with the words of the built-in templates.
    var ackLine: String { (needsAcknowledgement ? "Acknowledge: " : "Show or extend: ") + ackURL }

    /// Whether `whole` has the link that acknowledges, and `shown` does not. Anybody can use that link, so it is
    /// never added to a message whose template omits it.
    func isAckLinkLost(from whole: String, in shown: String) -> Bool {
        guard let token = ackURL.utf8.split(separator: UInt8(ascii: "/")).last else { return false }
        // HTML may escape the server's URL, and Markdown the token's `-` and `_`.
        let link: [UInt8] = Array(AckLink.path.utf8) + token
        func hasLink(_ text: String) -> Bool {
            let bytes: [UInt8] = text.utf8.filter { $0 != UInt8(ascii: "\\") }
            return bytes.contains(bytes: link)
        }
        return !hasLink(shown) && hasLink(whole)
    }
}
