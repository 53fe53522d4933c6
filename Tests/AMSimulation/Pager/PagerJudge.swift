/// Finds what the people on one channel get with Alertmanager's settings (the *baseline*), and not with the defaults.
struct PagerJudge {
    typealias Spell = PagerTruth.Spell

    struct Finding {
        var row: PagerRow
        var channel: PagerMessage.Channel
        var at: Double
        var spells: [Spell] = []
        var excuse: PagerRow?

        func isAbout(sameAs other: Finding) -> Bool {
            (row, channel) == (other.row, other.channel) && abs(at - other.at) <= PagerScene.flush + slack
        }
    }

    /// A trigger pages only if it opens an incident.
    struct Incident {
        var page: PagerMessage
        var lastTrigger: PagerMessage
        var resolve: PagerMessage?

        func isOpen(at moment: Double) -> Bool { page.at <= moment && moment < resolve?.at ?? .infinity }

        static func all(in messages: [PagerMessage]) -> [Incident] {
            var found: [Incident] = []
            for message in messages {
                guard let last = found.indices.last, found[last].resolve == nil else {
                    if !message.firing.isEmpty { found.append(Incident(page: message, lastTrigger: message)) }
                    continue
                }
                if message.firing.isEmpty {
                    found[last].resolve = message
                } else {
                    found[last].lastTrigger = message
                }
            }
            return found
        }
    }

    /// A message may come this much later than the baseline's, which covers a resolution that goes first.
    static let slack = 5.0
    private static let flush = PagerScene.flush + slack
    private static let maxAlerts = 2

    private let truth: PagerTruth
    private let channel: PagerMessage.Channel
    private let ours: [PagerMessage]
    private let baseline: [PagerMessage]
    /// Our messages to the team's pager about the same group.
    private let team: [PagerMessage]
    private let spells: [Spell]
    private let ourIncidents: [Incident]

    static func findings(_ truth: PagerTruth, ours: [PagerMessage], baseline: [PagerMessage]) -> [Finding] {
        Set((ours + baseline).map(\.channel)).sorted().flatMap { channel in
            let judge = PagerJudge(truth, channel, ours, baseline)
            return judge.unnamedAlerts()
                + (channel.kind == "pager" ? judge.lostPages() + judge.wrongClosings() : [])
        }
    }

    private init(
        _ truth: PagerTruth, _ channel: PagerMessage.Channel, _ ours: [PagerMessage],
        _ baseline: [PagerMessage]
    ) {
        (self.truth, self.channel) = (truth, channel)
        (self.ours, self.baseline) = (
            ours.filter { $0.channel == channel }, baseline.filter { $0.channel == channel }
        )
        team = ours.filter { $0.channel == .init(kind: "pager", receiver: "", group: channel.group) }
        spells = truth.spells.filter { channel.group.isEmpty || $0.alert.rule == channel.group }
        ourIncidents = Incident.all(in: self.ours)
    }

    private func finding(_ row: PagerRow, _ at: Double, _ spells: [Spell], _ excuse: PagerRow? = nil)
        -> Finding
    {
        Finding(row: row, channel: channel, at: at, spells: spells, excuse: excuse)
    }

    private func isDue(_ spell: Spell, in message: PagerMessage) -> Bool {
        message.firing.contains(spell.alert) && truth.isDue(spell, at: message.at, by: message.receiver)
    }

    /// By when a failure that the baseline names in `message` must be named, and the excuse if it is not.
    ///
    /// The first alert of a group is due after `group_wait`. A later one waits for the group's timer, whose phase
    /// may differ between the runs.
    private func terms(of spell: Spell, after message: PagerMessage) -> (deadline: Double, excuse: PagerRow?)
    {
        let due = truth.period(around: message.at) { truth.isDue(spell, at: $0, by: channel.receiver) }
        let isFirst = !spells.contains { $0.begin < spell.begin && spell.begin <= $0.end + Self.flush }
        let isOnTimer = !isFirst || message.at > spell.begin + PagerScene.groupWait + Self.slack
        let latest = message.at <= due.lowerBound + PagerScene.flush ? due.lowerBound : message.at
        // After a restart, the baseline may have a timer running for an alert that Alertmanager has forgotten.
        let waitEnd = max(message.at, spell.begin + PagerScene.groupWait)
        let deadline = isOnTimer ? latest + Self.flush : waitEnd + Self.slack
        if spell.pausedAt != nil {
            let last = ours.last { $0.at < spell.begin && ($0.firing + $0.resolved).contains(spell.alert) }
            let isKnown =
                last?.firing.contains(spell.alert) == true
                || truth.isAcknowledged(spell.alert, since: spell.origin, at: message.at)
            let isOpen = channel.kind != "pager" || ourIncidents.contains { $0.isOpen(at: message.at) }
            if isKnown, isOpen || channel.receiver == "backup" { return (deadline, .sameAlertReturns) }
        }
        // If a short pause has paged the team again, the steps count from that page.
        let hasRestarted =
            channel.receiver == "backup" && followsShortPause(spell)
            && team.contains { spell.begin <= $0.at && $0.at <= deadline && $0.firing.contains(spell.alert) }
            && !ourIncidents.contains { $0.isOpen(at: message.at) }
        return (deadline, due.upperBound < deadline || hasRestarted ? .shorterThanFlush : nil)
    }

    private func unnamedAlerts() -> [Finding] {
        spells.flatMap { spell -> [Finding] in
            guard let first = baseline.first(where: { isDue(spell, in: $0) }) else { return [] }
            var (deadline, excuse) = terms(of: spell, after: first)
            let naming = ours.filter {
                spell.begin <= $0.at && $0.at <= deadline && $0.firing.contains(spell.alert)
            }
            guard let named = naming.first else {
                // The baseline then names it only if it has another reason for a message.
                let isKnown = ours.last { $0.at < spell.begin }?.firing.contains(spell.alert) == true
                if excuse == nil, isKnown, followsShortPause(spell) { excuse = .shorterThanFlush }
                if excuse == nil, stepFollowsReturn(at: first.at) { excuse = .sameAlertReturns }
                return [finding(.notNamed, first.at, [spell], excuse)]
            }
            func shows(_ message: PagerMessage) -> Bool {
                message.alerts.prefix(Self.maxAlerts).contains { $0.alert == spell.alert }
            }
            if channel.kind == "webhook", shows(first), !naming.contains(where: shows) {
                return [finding(.notNamed, first.at, [spell], .cutByMaxAlerts)]
            }
            // An earlier message may have listed it as acknowledged, or beside a resolution that went first.
            let near = naming.filter { abs($0.at - first.at) <= Self.slack }
            let counterpart = near.first(where: \.isCritical) ?? near.last ?? named
            return excuse == .sameAlertReturns ? [] : downgrade(counterpart, first, [spell])
        }
    }

    /// Whether the alert has paused for less than a flush before a spell.
    private func followsShortPause(_ spell: Spell) -> Bool {
        spells.contains { $0.alert == spell.alert && (0..<Self.flush).contains(spell.begin - $0.end) }
    }

    private func lostPages() -> [Finding] {
        var (found, pages, closing) = ([Finding](), ourIncidents.map(\.page), PagerMessage?.none)
        for incident in Incident.all(in: baseline) {
            defer { closing = incident.resolve }
            let due = spells.filter { isDue($0, in: incident.page) }
            let terms = due.map { self.terms(of: $0, after: incident.page) }
            guard let deadline = terms.map(\.deadline).min() else { continue }
            // A step comes earlier if its timer has run on through a grace.
            let earliest =
                incident.page.at - Self.flush - (channel.receiver == "backup" ? PagerScene.stepDelay : 0)
            let inTime = pages.indices.filter { earliest <= pages[$0].at && pages[$0].at <= deadline }
            if let index = inTime.first(where: { abs(pages[$0].at - incident.page.at) <= Self.slack })
                ?? inTime.first
            {
                found += downgrade(pages.remove(at: index), incident.page, due)
                continue
            }
            var excuse = terms.allSatisfy { $0.excuse != nil } ? terms[0].excuse : nil
            if excuse == nil, stepFollowsReturn(at: incident.page.at) { excuse = .sameAlertReturns }
            if excuse == nil, let closing {
                // Only if it expired under a mute. Otherwise the defaults must close the incident too.
                let forgotten = forgottenSpells(in: closing)
                if forgotten.count == closing.resolved.count,
                    !forgotten.contains(where: { truth.isHeard($0, at: $0.end - 0.1) })
                {
                    excuse = .forgottenByAlertmanager
                }
            }
            found.append(finding(.pageLost, incident.page.at, due, excuse))
        }
        return found
    }

    /// Whether a step differs because an alert has returned within its grace, before the team was told of its end. Its
    /// escalation and acknowledgement then go on, while the baseline begins anew. That never excuses an incident which
    /// is open although none of its alerts has lasted.
    private func stepFollowsReturn(at moment: Double) -> Bool {
        guard channel.receiver == "backup" else { return false }
        let open = ourIncidents.first { $0.page.at < moment - Self.slack && $0.isOpen(at: moment) }
        let since = min(open?.page.at ?? moment, moment - PagerScene.stepDelay) - Self.flush
        let hasReturn = spells.contains { spell in
            guard let pausedAt = spell.pausedAt, since <= spell.begin, spell.begin <= moment else {
                return false
            }
            return !team.contains {
                pausedAt <= $0.at && $0.at <= spell.begin && $0.resolved.contains(spell.alert)
            }
        }
        guard hasReturn, open != nil, let last = ours.last(where: { $0.at < moment - Self.slack }) else {
            return hasReturn
        }
        return spells.contains {
            last.firing.contains($0.alert) && $0.origin <= last.at && $0.fires(at: moment)
        }
    }

    private func downgrade(_ message: PagerMessage, _ expected: PagerMessage, _ due: [Spell]) -> [Finding] {
        guard channel.kind == "pager", expected.isCritical, !message.isCritical else { return [] }
        if message.at < expected.at - Self.slack, stepFollowsReturn(at: message.at) {
            return [finding(.lowerPriority, expected.at, due, .sameAlertReturns)]
        }
        let isHidden = message.alerts.allSatisfy {
            $0.alert.isCritical || isHiddenInBaseline($0.alert, message)
        }
        return [finding(.lowerPriority, expected.at, due, isHidden ? .listedByAlertmanager : nil)]
    }

    /// Whether a message lists an end that is not muted, as Alertmanager would, and an acknowledgement may keep
    /// it out of the baseline's. Prometheus repeats a posted end for 15 minutes.
    private func isHiddenInBaseline(_ alert: PagerScene.Alert, _ message: PagerMessage) -> Bool {
        guard var spell = spells.last(where: { $0.alert == alert && $0.begin <= message.at }),
            message.resolved.contains(alert), message.at <= spell.end + (spell.expires ? 0 : 900) + Self.flush
        else { return false }
        spell.end = .infinity
        return truth.isHeard(spell, at: message.at, by: message.receiver)
            && truth.scene.mutes.contains {
                $0.isAcknowledgement && $0.span.lowerBound <= message.at && $0.matches(alert)
            }
    }

    /// The resolved alerts of a message that a restarted Alertmanager has forgotten. The baseline waits for them.
    private func forgottenSpells(in message: PagerMessage) -> [Spell] {
        spells.filter { spell in
            truth.expiresAroundStop(spell) && spell.end < message.at && message.resolved.contains(spell.alert)
        }
    }

    private func wrongClosings() -> [Finding] {
        let expected = Incident.all(in: baseline)
        var found: [Finding] = []
        for (index, incident) in ourIncidents.enumerated() {
            guard let resolve = incident.resolve else {
                if expected.last.map({ $0.resolve != nil }) == true {
                    found.append(finding(.openForGood, incident.page.at, []))
                }
                continue
            }
            let next = ourIncidents.dropFirst(index + 1).first?.page
            if let next, next.receiver == resolve.receiver, next.at < resolve.at + truth.scene.latency + 1,
                !baseline.contains(where: { $0.at == resolve.at && $0.firing.isEmpty })
            {
                found.append(finding(.maySwap, next.at, []))
            }
            // The baseline has closed it too, since the last trigger or within a flush.
            let (last, later) = (incident.lastTrigger, resolve.at + Self.flush)
            let staysClosed = next.map { $0.at > later } ?? true
            let hasClosedToo = baseline.contains {
                $0.firing.isEmpty && last.at < $0.at && $0.at <= resolve.at
            }
            guard expected.contains(where: { $0.isOpen(at: resolve.at) && $0.isOpen(at: later) }),
                staysClosed || !hasClosedToo
            else { continue }
            let firing = spells.filter { spell in
                guard spell.begin < resolve.at, spell.fires(at: resolve.at) else { return false }
                let isListed = last.firing.contains(spell.alert) && spell.origin <= last.at
                let isHeard = truth.isHeard(spell, at: resolve.at)
                guard staysClosed, spell.fires(at: later) else { return isListed && isHeard }
                // The baseline's next incident may have only an acknowledged alert, which ours has never had.
                if hasClosedToo, !isListed, isHeard, !truth.isDue(spell, at: resolve.at) { return false }
                // A step's receiver waits only for the alerts that it was paged for.
                return isListed || channel.receiver != "backup" && (isHeard || spell.origin > last.at)
            }
            let isForgotten = !forgottenSpells(in: resolve).isEmpty
            guard !firing.isEmpty else { continue }
            let isHidden = resolve.resolved.contains { isHiddenInBaseline($0, resolve) }
            let excuse: PagerRow? =
                isForgotten ? .forgottenByAlertmanager : isHidden ? .listedByAlertmanager : nil
            found.append(finding(.closedWhileFiring, resolve.at, firing, excuse))
        }
        return found
    }
}
