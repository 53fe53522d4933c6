internal import AMCore

/// What the pager's judge counts.
package enum PagerRow: String, CaseIterable, Sendable {
    case pageLost = "page lost or late"
    case notNamed = "failing alert not named"
    case lowerPriority = "page with a lower priority"
    case closedWhileFiring = "incident closed while its alert fires"
    case openForGood = "incident open for good"
    case maySwap = "trigger within a second of a resolve"
    case plainRestart = "message for a plain restart"

    case sameAlertReturns = "excused: the same alert returns within its grace"
    case shorterThanFlush = "excused: a state lasts less than a flush"
    case forgottenByAlertmanager = "closed for an alert that a restarted Alertmanager has forgotten"
    case listedByAlertmanager = "an acknowledged end that Alertmanager lists too, and the baseline hides"
    case cutByMaxAlerts = "not named, because max_alerts cuts it"

    case pages = "pages"
    case baselinePages = "pages of the baseline"
    case falseResolved = "false resolved"
    case baselineFalseResolved = "false resolved of the baseline"
}

/// Plays one random scene with the defaults and with Alertmanager's settings, and compares what people get.
package struct PagerRun: Sendable {
    package private(set) var counts: [PagerRow: Int] = [:]
    /// The findings without an excuse.
    package private(set) var faults: [String] = []
    /// The scene and the messages of both runs, if it is traced.
    package private(set) var trace: [String] = []

    package init(seed: UInt64, isTraced: Bool = false) {
        let truth = PagerTruth(PagerScene(seed: seed))
        let ours = PagerPlayer.play(truth.scene, isBaseline: false)
        let baseline = PagerPlayer.play(truth.scene, isBaseline: true)
        var findings = PagerJudge.findings(truth, ours: ours, baseline: baseline)
        var runs: [(String, [PagerMessage])] = [("ours", ours), ("base", baseline)]
        let hasPause: Bool = truth.spells.contains { $0.pausedAt != nil }
        for channel in Set(findings.filter { $0.excuse == nil }.map(\.channel)).sorted() {
            let steady: PagerScene? =
                hasPause ? truth.withoutPauses(given: ours.filter { $0.channel == channel }) : nil
            // Excuses the findings that a variant of the baseline does not have.
            func replay(_ name: String, _ scene: PagerScene, reloads: [Double] = [], as excuse: PagerRow) {
                let open = findings.indices.filter {
                    findings[$0].channel == channel && findings[$0].excuse == nil
                }
                guard !open.isEmpty else { return }
                let variant = PagerPlayer.play(scene, isBaseline: true, reloads: reloads)
                let remaining = PagerJudge.findings(PagerTruth(scene), ours: ours, baseline: variant)
                for i in open
                where !remaining.contains(where: { $0.excuse == nil && findings[i].isAbout(sameAs: $0) }) {
                    findings[i].excuse = excuse
                }
                runs.append((name, variant.filter { $0.channel == channel }))
            }
            // The first excuse also covers what the baseline does only because an alert has paused.
            if let steady { replay("unpaused", steady, as: .sameAlertReturns) }
            // Whether a flush sees a short state depends on the phase of its timer. A reload gives the baseline ours.
            let sent: [PagerMessage] = ours.filter { $0.channel.group == channel.group }
            let flushes: [Double] = sent.flatMap { [$0.at - PagerScene.flush, $0.at] }
            replay("in phase", truth.scene, reloads: flushes, as: .shorterThanFlush)
            if let steady { replay("unpaused in phase", steady, reloads: flushes, as: .sameAlertReturns) }
            // The baseline waits for the alerts that expire around a restart. Alertmanager has forgotten them.
            guard truth.spells.contains(where: truth.expiresAroundStop) else { continue }
            var running = truth.scene
            running.serverStops = []
            replay("without the stop", running, as: .forgottenByAlertmanager)
        }
        for message in ours
        where truth.scene.isPlain && (PagerScene.shift..<PagerScene.calm).contains(message.at) {
            findings.append(.init(row: .plainRestart, channel: message.channel, at: message.at))
        }
        for finding in findings { counts[finding.excuse ?? finding.row, default: 0] += 1 }
        faults = findings.filter { $0.excuse == nil }.map {
            "\(Int($0.at)) \($0.row.rawValue): \($0.channel) \($0.spells)"
        }
        (counts[.pages], counts[.falseResolved]) = Self.incidents(in: ours, truth)
        (counts[.baselinePages], counts[.baselineFalseResolved]) = Self.incidents(in: baseline, truth)
        if isTraced { trace = Self.timeline(truth, runs) }
    }

    /// The number of incidents, and of those that were closed for an expired alert whose problem lasted.
    private static func incidents(in messages: [PagerMessage], _ truth: PagerTruth) -> (Int, Int) {
        let pagers = Dictionary(grouping: messages.filter { $0.channel.kind == "pager" }, by: \.channel)
        let all = pagers.values.flatMap(PagerJudge.Incident.all)
        let wrong = all.compactMap(\.resolve).count { resolve in
            truth.spells.contains {
                $0.expires && resolve.resolved.contains($0.alert) && $0.end <= resolve.at
                    && resolve.at < $0.problemEnd
            }
        }
        return (all.count, wrong)
    }

    private static func timeline(_ truth: PagerTruth, _ runs: [(String, [PagerMessage])]) -> [String] {
        var lines: [(Double, String)] = truth.scene.serverStops.map { ($0.lowerBound, "server stops \($0)") }
        lines += truth.spells.flatMap { [($0.begin, "fires \($0)"), ($0.end, "ends \($0)")] }
        for mute in truth.scene.mutes {
            let text =
                "\(mute.isAcknowledgement ? "acknowledgement" : "silence") of \(mute.labels.map(\.value))"
            lines += [(mute.span.lowerBound, text), (mute.span.upperBound, "end of " + text)]
        }
        for (name, messages) in runs { lines += messages.map { ($0.at, "    \(name): \($0)") } }
        return lines.enumerated().sorted { ($0.1.0, $0.0) < ($1.1.0, $1.0) }.map { "\(Int($1.0)) \($1.1)" }
    }
}
