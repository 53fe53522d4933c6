/// When the alerts of a scene fire, and when somebody must hear of them. It follows from the posts alone.
struct PagerTruth {
    /// A period in which Alertmanager has an alert as firing.
    struct Spell: Equatable, CustomStringConvertible {
        var alert: PagerScene.Alert
        var begin: Double
        var end: Double
        var problemEnd: Double
        /// Whether a rule evaluator has posted no end.
        var expires: Bool
        /// If it begins within the grace of the previous spell, the end of that one.
        var pausedAt: Double?
        /// The beginning of the first spell that it continues in this way.
        var origin: Double

        var description: String { "\(alert) \(Int(begin))-\(Int(end))\(expires ? " expires" : "")" }
        func fires(at moment: Double) -> Bool { begin <= moment && moment < end }
    }

    static let grace = 1_200.0

    let scene: PagerScene
    private(set) var spells: [Spell] = []
    /// All times at which an alert or a mute begins or ends.
    private var changes: [Double] = []

    init(_ scene: PagerScene) {
        self.scene = scene
        for post in scene.posts.sorted(by: { $0.at < $1.at }) { add(post) }
        let bounds =
            spells.flatMap { [$0.begin, $0.end] }
            + scene.mutes.flatMap { [$0.span.lowerBound, $0.span.upperBound] }
        changes = Set(bounds + [0, PagerScene.shift, PagerScene.end]).sorted()
    }

    private mutating func add(_ post: PagerScene.Post) {
        let (last, isEnd) = (spells.lastIndex { $0.alert == post.alert }, post.span.upperBound <= post.at)
        var spell = Spell(
            alert: post.alert, begin: post.at, end: max(post.at, post.span.upperBound),
            problemEnd: post.problemEnd,
            expires: !isEnd && post.alert.rule != PagerScene.job, origin: post.at)
        if let last, post.at < spells[last].end {
            (spell.begin, spell.pausedAt, spell.origin) = (
                spells[last].begin, spells[last].pausedAt, spells[last].origin
            )
            spells[last] = spell
        } else if !isEnd {
            if let last, spells[last].expires, post.at < graceEnd(of: spells[last]) {
                (spell.pausedAt, spell.origin) = (spells[last].end, spells[last].origin)
            }
            spells.append(spell)
        }
    }

    /// A restart of the server begins the wait again.
    private func graceEnd(of spell: Spell) -> Double {
        let stops = scene.serverStops.filter { $0.lowerBound < spell.end + Self.grace }
        return stops.map(\.upperBound).reduce(spell.end, max) + Self.grace
    }

    /// Whether the server has restarted between its last post and its expiry.
    func expiresAroundStop(_ spell: Spell) -> Bool {
        spell.expires && scene.serverStops.contains { (spell.end - 240..<spell.end).overlaps($0) }
    }

    /// Whether it fires, and no silence, inhibition or time interval mutes it for the receiver.
    func isHeard(_ spell: Spell, at moment: Double, by receiver: String? = nil) -> Bool {
        guard spell.fires(at: moment), receiver != (moment < PagerScene.shift ? "day" : "night") else {
            return false
        }
        let isSilenced = scene.mutes.contains {
            !$0.isAcknowledgement && $0.span.contains(moment) && $0.matches(spell.alert)
        }
        let isInhibited = spells.contains {
            $0.fires(at: moment) && $0.alert.isCritical && !spell.alert.isCritical
                && ($0.alert.rule, $0.alert.host) == (spell.alert.rule, spell.alert.host)
        }
        return !isSilenced && !isInhibited
    }

    /// - Parameter begin: An acknowledgement covers only what had begun when it was made.
    func isAcknowledged(_ alert: PagerScene.Alert, since begin: Double, at moment: Double) -> Bool {
        scene.mutes.contains {
            $0.isAcknowledgement && begin <= $0.span.lowerBound && $0.span.contains(moment)
                && $0.matches(alert)
        }
    }

    /// Whether it is heard, and not acknowledged.
    func isDue(_ spell: Spell, at moment: Double, by receiver: String? = nil) -> Bool {
        isHeard(spell, at: moment, by: receiver)
            && !isAcknowledged(spell.alert, since: spell.begin, at: moment)
    }

    /// The longest period around a moment in which a condition holds.
    func period(around moment: Double, where holds: (Double) -> Bool) -> Range<Double> {
        guard holds(moment) else { return moment..<moment }
        let before = changes.last { $0 <= moment && !holds($0) } ?? -1
        return
            (changes.first { $0 > before } ?? 0)..<(changes.first { $0 > moment && !holds($0) } ?? .infinity)
    }

    /// The scene with an evaluator that goes on posting until each return within the grace. A pause stays if
    /// another alert of the rule becomes due in it and we send a message, because that ends the grace.
    /// - Parameter ours: Our messages on the channel that is judged.
    func withoutPauses(given ours: [PagerMessage]) -> PagerScene {
        var other = scene
        for spell in spells {
            guard let pausedAt = spell.pausedAt else { continue }
            let hasNews = changes.contains { moment in
                (pausedAt..<spell.begin).contains(moment)
                    && spells.contains {
                        $0.alert.rule == spell.alert.rule && isDue($0, at: moment)
                            && !isDue($0, at: moment - 0.1)
                            && ($0.pausedAt == nil || $0.begin < moment)
                    }
            }
            let hasMessage = ours.contains {
                pausedAt <= $0.at
                    && $0.at < spell.begin + ($0.resolved.contains(spell.alert) ? PagerScene.flush : 0)
            }
            guard !hasNews || !hasMessage else { continue }
            for at in stride(from: pausedAt - 179, to: spell.begin, by: 60) {
                let span = spell.origin...min(at + 240, spell.begin + 1)
                other.posts.append(
                    .init(at: at, alert: spell.alert, span: span, problemEnd: spell.problemEnd))
            }
        }
        return other
    }
}
