package import AMText

/// The alert with which a person pages a schedule. It is stored and shared like any other alert.
package enum ManualPage {
    package static let alertname = "ManualPage"
    /// The label that makes a page unique. An alert without it is an ordinary one, whatever its name.
    package static let idLabel = "__amserver_page__"
    /// The label that names the paged schedule. Overrides use the same name, so a grant in the access file
    /// that allows the overrides of a schedule also allows silencing its pages.
    package static let scheduleLabel = Override.receiverLabel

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
}

extension LabelSet {
    package var isManualPage: Bool {
        self["alertname"] == ManualPage.alertname && self[ManualPage.idLabel] != nil
    }
}
