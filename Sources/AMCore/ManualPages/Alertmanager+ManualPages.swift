internal import AMText

/// A manual page that is ready to be raised.
package struct PageRequest: Sendable {
    let sender: PageSender
    package let labels: LabelSet
    let annotations: LabelSet
    let link: String

    /// - Parameters:
    ///   - labels: From `PageRoute`.
    ///   - link: May be empty.
    package init(labels: LabelSet, summary: String, link: String, by sender: PageSender, named name: String) {
        (self.sender, self.labels, self.link) = (sender, labels, link)
        // Most templates print these two annotations. A phone call reads out only the first line of each.
        annotations = [
            "summary": summary, "description": "Paged by \(name)." + (link.isEmpty ? "" : "\n" + link),
        ]
    }
}

/// Raises and ends manual pages. They bypass `storeAlerts`, so they never count as beats of a heartbeat.
extension Alertmanager {
    /// Raises a manual page. The checks run in the turn, so that they also hold for concurrent requests.
    mutating func raise(_ page: PageRequest, _ request: RequestID) {
        let stored = StoredPage.all(in: tables.alerts.slots, tables.labels.texts)
        let id = page.labels[ManualPage.idLabel]
        if !stored.contains(where: { $0.id == id }) {
            if let text = limitReached(by: page.sender, among: stored) {
                return out.effects.append(.reply(request, .refused(text)))
            }
            let alert = PlainAlert(
                labels: page.labels, annotations: page.annotations, generatorURL: page.link)
            var batch = AlertBatch(alerts: [alert], now: now.wall, resolveTimeout: ManualPage.lifetime)
            precondition(batch.errors.isEmpty, "a manual page is an invalid alert")
            batch.isOwn = true
            counters.receivedFiring += 1
            for posted in batch.alerts { storeAlert(posted, batch) }
        }
        pending.add(.effect(.reply(request, .done)))
    }

    /// Resolves the pages that expired while the node was down or paused, or soon afterwards. For other
    /// alerts the node waits for the sender to repeat them, but nobody repeats a page.
    mutating func endUnconfirmedPages() {
        for page in StoredPage.all(in: tables.alerts.slots, tables.labels.texts)
        where tables.life(of: page.slot, at: now.wall) == .unconfirmed {
            postResolved(page.slot, at: page.alert.times.endsAt, adding: [EndAnnotation.timedOut])
        }
    }

    /// - Returns: The error for the sender, or nil if another page is allowed.
    private func limitReached(by sender: PageSender, among stored: [StoredPage]) -> String? {
        guard stored.count < ManualPage.maxStored else {
            return "too many pages: all senders together have sent \(ManualPage.maxStored) within a day"
        }
        let windowStart = now.wall - ManualPage.window
        let recent = stored.filter(sender.owns).map(\.alert.times.startsAt).filter { $0 > windowStart }
            .sorted()
        guard recent.count >= ManualPage.maxPerWindow else { return nil }
        let wait = recent[recent.count - ManualPage.maxPerWindow] - windowStart
        return "too many pages: the limit for one sender is \(ManualPage.maxPerWindow) in "
            + "\(ManualPage.window.prometheusText); try again in "
            + GoDuration.seconds(wait.nanoseconds / 1_000_000_000 + 1).prometheusText
    }
}
