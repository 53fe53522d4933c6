package import AMText

/// The alert with which somebody pages a *target*: a schedule or a person. It is stored and shared like any
/// other alert. Besides `ownLabels`, it has labels that are *borrowed* from the matchers of a route. These only
/// route the page, and say nothing about what is broken.
package enum ManualPage {
    package static let alertname = "ManualPage"
    /// The label that makes a page unique. An alert without it is an ordinary one, whatever its name.
    package static let idLabel = "__amserver_page__"
    /// The label that names the target. Overrides use the same name, so a grant in the access file
    /// that allows the overrides of a schedule also allows silencing its pages.
    package static let targetLabel = Override.receiverLabel
    package static let ownLabels = [idLabel, "alertname", targetLabel]
    /// The severity with which a page is shown. It is also routed with it, unless its route needs another.
    package static let severity = Label("severity", "critical")

    /// How long a page fires unless somebody resolves it, and how long its request ID is remembered.
    package static let lifetime = GoDuration.hours(24)
    /// In Unicode scalars.
    package static let maxSummaryLength = 500
    /// In bytes.
    package static let maxLinkLength = 2_000
    /// The maximum number of pages that one sender may create within `window`.
    package static let maxPerWindow = 20
    package static let window = GoDuration.minutes(10)
    /// The maximum number of pages of all senders within `lifetime`. The limits on alerts do not apply to
    /// pages.
    package static let maxStored = 10_000

    private static let anyID = try? Matcher(name: idLabel, op: .regexp, value: ".+")

    /// The matchers for all pages to a target, and for nothing else.
    package static func matchers(to target: String) -> [Matcher] {
        guard let anyID, let name = try? Matcher(name: "alertname", op: .equal, value: alertname),
            let target = try? Matcher(name: targetLabel, op: .equal, value: target)
        else { preconditionFailure("the matchers of manual pages are invalid") }
        return [anyID, name, target]
    }
}

extension Matcher {
    /// Whether it is a positive matcher on one of a page's own labels. A silence or the target of an inhibition
    /// needs one to mute a manual page. On `alertname` it must spell out the name, because `alertname=~".+"` is
    /// the usual way to silence all alerts.
    package var addressesPages: Bool {
        (op == .equal || op == .regexp) && ManualPage.ownLabels.contains(name)
            && (name != "alertname" || value.contains(ManualPage.alertname))
    }
}

extension [Matcher] {
    /// Whether a silence or an inhibition's target with these matchers applies to an alert.
    package func mutes(_ labels: LabelSet) -> Bool {
        matches(labels) && (!labels.isManualPage || contains(where: \.addressesPages))
    }
}

extension LabelSet {
    package var isManualPage: Bool {
        self["alertname"] == ManualPage.alertname && self[ManualPage.idLabel] != nil
    }

    /// The labels of an alert or a group as people see them: without those that a manual page has borrowed.
    package var withoutBorrowed: LabelSet {
        isManualPage ? LabelSet(sorted: labels.filter { ManualPage.ownLabels.contains($0.name) }) : self
    }
}

extension NotifiedAlert {
    /// The alert as people see it. A manual page loses its borrowed labels, and is always critical.
    package var withoutBorrowedLabels: NotifiedAlert {
        let all = labels
        guard all.isManualPage else { return self }
        var shown = self
        shown.labels = LabelSet(all.withoutBorrowed.labels + [ManualPage.severity])
        return shown
    }
}
