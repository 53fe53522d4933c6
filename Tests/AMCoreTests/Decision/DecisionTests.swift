import AMText
import Testing

@testable import AMCore

/// The tables in the doc comment of `Decision`.
struct DecisionTests {
    private static let now = Timestamp(seconds: 10_000)

    private static func entry(_ firing: [UInt64], _ resolved: [UInt64], open: [UInt64] = [], age: Int64 = 10)
        -> LogEntry
    {
        var entry = LogEntry(
            key: LogKey(groupKey: "{}:{}", receiver: "r", integration: "webhook", index: 0),
            timestamp: now - .seconds(age), firing: firing, resolved: resolved, expiresAt: now)
        entry.stillOpen = open
        return entry
    }

    private static func rules(sendResolved: Bool = true) -> DeliveryRules {
        DeliveryRules(
            integration: IntegrationRef(kind: "webhook", index: 0, sendResolved: sendResolved),
            repeatInterval: .seconds(60), now: now)
    }

    private static func alerts(_ firing: [UInt64], _ resolved: [UInt64]) -> [AlertFacts] {
        firing.map { AlertFacts(hash: $0, standing: .firing) }
            + resolved.map { AlertFacts(hash: $0, standing: .resolved) }
    }

    private static func message(
        _ knowledge: ReceiverKnowledge, _ alerts: [AlertFacts], _ rules: DeliveryRules
    )
        -> Decision.Message?
    {
        if case .send(let message) = Decision.make(knowledge, alerts, rules) { message } else { nil }
    }

    /// The receiver knows alert 1 in the given state.
    private static func knowledge(_ known: ReceiverKnowledge.State) -> ReceiverKnowledge {
        ReceiverKnowledge(
            entry(
                known == .firing ? [1] : [], known == .resolved ? [1] : [],
                open: known == .stillOpen ? [1] : []))
    }

    // MARK: The part of each alert

    enum Option: CaseIterable { case none, resolvedWhenMuted, missed, endsQuietly, former, awaitsSenders }

    private static let standings: [Standing] = [
        .firing, .owed, .unconfirmed, .resolved, .expiredUnheard, .resolvedBeforeGap(begin: now),
        .resolvedBeforeGap(begin: now - .seconds(20)),
    ]
    private static let mutes: [AlertFacts.Mute] = [
        .none, .acknowledged(since: .zero), .spared(allowsRepeats: false), .muted,
    ]

    /// One row for each of `standings`. Its four words are for an alert that is not notified, firing, still open and
    /// resolved, and the letters of a word for each of `mutes`: paging, listed, resolved, resolved while muted.
    private static func table(with option: Option) -> [String] {
        let fires = "pll- pll- pll- pll-"
        let unconfirmed = "---- lll- ---- ----"
        let (all, open) = ("rrr- rrr- rrr- rrr-", "---- rrr- rrr- ----")
        return switch option {
        case .none: [fires, fires, unconfirmed, all, open, all, "---- ---- rrr- ----"]
        case .resolvedWhenMuted:
            [
                fires, fires, unconfirmed, "rrr- rrrm rrrm rrr-", "---- rrrm rrrm ----",
                "rrr- rrrm rrrm rrr-",
                "---- ---- rrrm ----",
            ]
        case .missed: [fires, fires, unconfirmed, all, all, all, all]
        case .endsQuietly: [fires, fires, unconfirmed, open, open, open, "---- ---- rrr- ----"]
        case .former:
            [
                "---- pll- pll- ----", "---- pll- pll- ----", unconfirmed, open, open, open,
                "---- ---- rrr- ----",
            ]
        case .awaitsSenders: [fires, fires, unconfirmed, all, open, all, "---- ---- ---- ----"]
        }
    }

    @Test(arguments: Option.allCases)
    func `what the receiver knows, the standing and the mute give each alert its part`(option: Option) {
        var rules = Self.rules()
        rules.integration.notifyResolvedWhenMuted = option == .resolvedWhenMuted
        rules.awaitsSenders = option == .awaitsSenders
        if option == .former { rules.role = .former }
        let letters: [AlertPart: String] = [
            .omitted: "-", .paging: "p", .listed: "l", .resolved: "r", .resolvedWhileMuted: "m",
        ]
        let rows = Self.standings.map { standing in
            ReceiverKnowledge.State.allCases.map { known in
                var knowledge = Self.knowledge(known)
                knowledge.hasMissedPage = option == .missed
                return Self.mutes.compactMap { mute in
                    let alert = AlertFacts(
                        hash: 1, standing: standing, mute: mute, endsQuietly: option == .endsQuietly)
                    return letters[PartTally(knowledge, [alert], rules).parts[0]]
                }.joined()
            }.joined(separator: " ")
        }
        #expect(rows == Self.table(with: option))
    }

    /// The alert is alone in its group, so nothing else gives a reason.
    @Test(arguments: ReceiverKnowledge.State.allCases)
    func `the next log entry lists the alert as its part says, and settles the decision`(
        known: ReceiverKnowledge.State
    ) {
        for standing in Self.standings {
            for mute in Self.mutes {
                let (knowledge, alerts) = (
                    Self.knowledge(known), [AlertFacts(hash: 1, standing: standing, mute: mute)]
                )
                let part = PartTally(knowledge, alerts, Self.rules()).parts[0]
                let isNews = part == .paging && known != .firing || part == .resolved && known.isOpen
                let message = Self.message(knowledge, alerts, Self.rules())
                #expect((message != nil) == isNews, "\(standing) \(mute)")
                guard let message else { continue }
                #expect(message.entry.firing == (part == .paging ? [1] : []))
                #expect(message.entry.resolved == (part == .resolved ? [1] : []))
                let next = ReceiverKnowledge(Self.entry(message.entry.firing, message.entry.resolved, age: 0))
                #expect(Self.message(next, alerts, Self.rules()) == nil)
            }
        }
    }

    // MARK: The reason

    @Test func `without on-call, the reasons are those of Alertmanager`() {
        let first = NotifyReason.firstNotification
        func entry(_ firing: [UInt64], _ resolved: [UInt64], age: Int64 = 10) -> LogEntry {
            Self.entry(firing, resolved, age: age)
        }
        let table: [(LogEntry?, [UInt64], [UInt64], Bool, NotifyReason?)] = [
            (nil, [1], [], true, first), (nil, [], [], true, nil), (nil, [], [2], true, nil),
            (nil, [1], [2], false, first),
            (entry([1], []), [1, 2], [], true, .newAlertsAdded), (entry([], [1]), [1], [], true, first),
            (entry([], []), [3], [], false, first),
            (entry([1], []), [], [1], true, .allAlertsResolved),
            (entry([1], []), [], [1], false, .allAlertsResolved),
            (entry([1], []), [], [2], true, .allAlertsResolved),
            (entry([], [1]), [], [1], true, nil), (entry([], [1]), [], [2], true, nil),
            (entry([1, 2], []), [1], [2], true, .someAlertsResolved),
            (entry([1, 2], []), [1], [2], false, nil),
            (entry([1, 2], [3]), [2, 1], [3], true, nil), (entry([1, 2], [3]), [1], [], true, nil),
            (entry([1], [], age: 60), [1], [], true, nil),
            (entry([1], [], age: 61), [1], [], true, .repeatIntervalElapsed),
            (entry([1], [2], age: 61), [1], [2], true, .repeatIntervalElapsed),
            (entry([1, 2], [], age: 61), [1], [2], true, .someAlertsResolved),
            (entry([], [1], age: 9000), [], [1], true, nil),
        ]
        let reasons = table.map { previous, firing, resolved, sendResolved, _ in
            Self.message(
                ReceiverKnowledge(previous), Self.alerts(firing, resolved),
                Self.rules(sendResolved: sendResolved))?.reason
        }
        #expect(reasons == table.map(\.4))
    }

    /// Each case changes a group whose one alert the receiver got ten seconds ago.
    @Test func `each further row gives its reason`() {
        typealias Change = (inout ReceiverKnowledge, inout AlertFacts, inout DeliveryRules) -> Void
        let (earlier, later) = (Self.now - .seconds(20), Self.now - .seconds(5))
        var rotation = Rotation(participants: ["r", "other"])
        rotation.start = LocalTime(later, in: .utc)
        let table: [(NotifyReason?, Change)] = [
            (nil, { _, _, _ in }),
            (.notAcknowledged, { $2.role = .step(named: "r", since: later, dueAt: later, .notAcknowledged) }),
            (nil, { $2.role = .step(named: "r", since: earlier, dueAt: later, .notAcknowledged) }),
            (.firstNotification, { $2.schedule = Schedule(name: "rota", rotations: [rotation]) }),
            (.noLongerMuted, { _, alert, _ in alert.muteEndedAt = later }),
            (nil, { _, alert, _ in alert.muteEndedAt = earlier }),
            (nil, { ($1.muteEndedAt, $2.role) = (later, .former) }),
            (.newAlertsAdded, { _, alert, _ in alert.refiredAt = later }),
            (.newAlertsAdded, { knowledge, _, _ in knowledge.wasPartlyNotified = true }),
            (.allAlertsResolved, { ($1.standing, $2.role) = (.resolved, .former) }),
            (
                .allAlertsResolved,
                { knowledge, alert, _ in
                    (knowledge, alert.standing) = (ReceiverKnowledge(nil), .resolved)
                    knowledge.hasMissedPage = true
                }
            ),
            (nil, { _, alert, _ in alert.mute = .acknowledged(since: later) }),
            (
                .acknowledged,
                { ($1.mute, $2.integration.notifyAcknowledged) = (.acknowledged(since: later), true) }
            ),
            (
                .noLongerMuted,
                { ($1.liftedAcknowledgement, $2.integration.notifyAcknowledged) = ((earlier, later), true) }
            ),
            (nil, { ($1.liftedAcknowledgement, $2.integration.notifyAcknowledged) = ((later, later), true) }),
            (
                nil,
                { ($1.liftedAcknowledgement, $2.integration.notifyAcknowledged) = ((earlier, earlier), true) }
            ),
            (
                .noLongerMuted,
                {
                    ($1.liftedAcknowledgement, $2.integration.notifyAcknowledged) = ((earlier, later), true)
                    $1.mute = .spared(allowsRepeats: false)
                }
            ),
            (nil, { ($1.mute, $2.repeatInterval) = (.spared(allowsRepeats: false), .seconds(5)) }),
            (
                nil,
                {
                    ($1.standing, $1.mute, $2.repeatInterval) = (
                        .unconfirmed, .spared(allowsRepeats: true), .seconds(5)
                    )
                }
            ),
            (
                .repeatIntervalElapsed,
                { ($1.mute, $2.repeatInterval) = (.spared(allowsRepeats: true), .seconds(5)) }
            ),
            (
                .silenced,
                { ($1.mute, $1.silence, $2.integration.notifySilenced) = (.muted, (later, true), true) }
            ),
            (nil, { ($1.mute, $1.silence, $2.integration.notifySilenced) = (.muted, (later, false), true) }),
            (nil, { _, alert, _ in (alert.mute, alert.silence) = (.muted, (later, true)) }),
        ]
        let reasons = table.map { _, change in
            var (knowledge, alert, rules) = (
                Self.knowledge(.firing), AlertFacts(hash: 1, standing: .firing), Self.rules()
            )
            change(&knowledge, &alert, &rules)
            return Self.message(knowledge, [alert], rules)?.reason
        }
        #expect(reasons == table.map(\.0))
    }

    @Test(arguments: [false, true])
    func `the last open alert does not resolve a group that has an acknowledged one`(sendResolved: Bool) {
        let held = AlertFacts(hash: 2, standing: .firing, mute: .acknowledged(since: Self.now))
        let message = Self.message(
            Self.knowledge(.firing), Self.alerts([], [1]) + [held], Self.rules(sendResolved: sendResolved))
        #expect(message?.reason == (sendResolved ? .someAlertsResolved : nil))
    }

    @Test func `a step is not repeated when a new alert replaces the one that it has paged for`() {
        var rules = Self.rules()
        let since = Self.now - .seconds(20)
        rules.role = .step(named: "r", since: since, dueAt: since, .notAcknowledged)
        #expect(
            Self.message(Self.knowledge(.firing), Self.alerts([2], [1]), rules)?.reason == .newAlertsAdded)
    }

    @Test(arguments: [ReceiverKnowledge.State.notNotified, .resolved])
    func `a former receiver that has missed its page gets the resolution once, also beside a muted alert`(
        known: ReceiverKnowledge.State
    ) {
        var (knowledge, rules) = (Self.knowledge(known), Self.rules())
        (knowledge.hasMissedPage, rules.role) = (true, .former)
        let alerts = Self.alerts([], [1]) + [AlertFacts(hash: 2, standing: .firing, mute: .muted)]
        #expect(
            Self.message(knowledge, alerts, rules)?.reason == (known == .resolved ? nil : .allAlertsResolved))
    }

    /// Alert 1 has resolved, and alert 9 is still open and not in the group.
    @Test(
        arguments: [
            ([], NotifyReason.someAlertsResolved, true), ([1], .someAlertsResolved, false),
            ([], .allAlertsResolved, false),
        ] as [([UInt64], NotifyReason, Bool)])
    func `a group with a still open alert is resolved once`(
        reported: [UInt64], last: NotifyReason, sends: Bool
    ) {
        var entry = Self.entry([], reported, open: [9])
        entry.reason = last
        let message = Self.message(ReceiverKnowledge(entry), Self.alerts([], [1]), Self.rules())
        #expect(message?.reason == (sends ? .allAlertsResolved : nil))
    }

    @Test func `escalation steps count from a page, and not from a resolution or the notice of a silence`() {
        var rules = Self.rules()
        rules.integration.notifySilenced = true
        let silenced = AlertFacts(hash: 2, standing: .firing, mute: .muted, silence: (Self.now, true))
        let messages = [
            Self.alerts([1, 2, 3], []), Self.alerts([], [1, 2]), Self.alerts([1], []) + [silenced],
        ].map {
            Self.message(ReceiverKnowledge(Self.entry([1, 2], [])), $0, rules)
        }
        #expect(messages.map { $0?.reason } == [.newAlertsAdded, .allAlertsResolved, .silenced])
        #expect(messages.map { $0?.hasPagingAlert } == [true, false, false])
    }

    // MARK: Other nodes

    @Test(arguments: [false, true])
    func
        `a node with peers resolves no group of which it lacks an alert until the senders have had their time`(
            awaitsSenders: Bool
        )
    {
        var rules = Self.rules()
        (rules.hasPeers, rules.awaitsSenders) = (true, awaitsSenders)
        let message = Self.message(ReceiverKnowledge(Self.entry([1, 2], [])), Self.alerts([], [1]), rules)
        #expect(message?.reason == (awaitsSenders ? nil : .allAlertsResolved))
    }

    @Test(arguments: [false, true])
    func `a node that may lack an unconfirmed alert passes it on if its resolution is due`(sendResolved: Bool)
    {
        var rules = Self.rules(sendResolved: sendResolved)
        (rules.hasPeers, rules.mayLackUnconfirmedAlerts) = (true, true)
        let message = Self.message(Self.knowledge(.firing), Self.alerts([2], []), rules)
        #expect(message?.entry.unseen == (sendResolved ? [1] : []))
    }

    @Test func `an unseen alert is listed while it is unconfirmed, and pages when it is posted`() {
        var entry = Self.entry([2], [], open: [1])
        entry.unseen = [1]
        let knowledge = ReceiverKnowledge(entry)
        #expect(
            PartTally(knowledge, [AlertFacts(hash: 1, standing: .unconfirmed)], Self.rules()).parts == [
                .listed
            ])
        #expect(Self.message(knowledge, Self.alerts([1, 2], []), Self.rules())?.reason == .newAlertsAdded)
    }

    @Test(arguments: [[], [2]] as [[UInt64]])
    func `a resolution from before a wait is sent unless it had been reported`(reported: [UInt64]) {
        let alerts = Self.alerts([1], [2])
        let decision = Decision.make(
            Self.knowledge(.firing), alerts, Self.rules(),
            beforeWait: .init(alerts: alerts, reported: reported))
        let isSent = if case .send = decision { true } else { false }
        #expect(isSent == reported.isEmpty)
    }

    /// The peer has reported the end with the new alert, or in a notification before.
    @Test(arguments: [[1], []] as [[UInt64]])
    func `a node that waited for its position does not resolve a group in which a peer has seen news`(
        resolved: [UInt64]
    ) {
        let knowledge = ReceiverKnowledge(Self.entry([2], resolved, age: -10))
        #expect(Self.message(knowledge, Self.alerts([], [1]), Self.rules()) == nil)
    }

    @Test func `news from during a wait is left to the next flush`() {
        let before = Decision.BeforeWait(alerts: Self.alerts([1], []), reported: [])
        let decision = Decision.make(
            Self.knowledge(.firing), Self.alerts([], [1]), Self.rules(), beforeWait: before)
        guard case .leaveToNextFlush = decision else {
            Issue.record("\(decision)")
            return
        }
    }

    @Test func `large groups are compared like small ones`() {
        let hashes = (0..<5000).map { UInt64($0) &* 0x9E37_79B9_7F4A_7C15 }
        let reasons = [Array(hashes.reversed()), Array(hashes.dropLast()), hashes + [7]].map {
            Self.message(ReceiverKnowledge(Self.entry(hashes, [])), Self.alerts($0, []), Self.rules())?.reason
        }
        #expect(reasons == [nil, nil, .newAlertsAdded])
    }

    @Test(arguments: [0, 60, 61] as [Int64]) func `the shortcut skips no notification`(age: Int64) {
        let lists: [[UInt64]] = [[], [1], [2], [1, 2], [2, 1]]
        var skipped = 0
        for firing in lists {
            for logged in lists {
                let entry = Self.entry(logged, [3], open: [4], age: age)
                guard Decision.isUnchanged(firing, since: entry, repeatInterval: .seconds(60), at: Self.now)
                else { continue }
                skipped += 1
                #expect(Self.message(ReceiverKnowledge(entry), Self.alerts(firing, []), Self.rules()) == nil)
            }
        }
        #expect(skipped == (age > 60 ? 0 : lists.count))
    }

    // MARK: The entry after an end that was not reported

    @Test(arguments: [nil, 5, 20] as [Int64?], [(false, false), (false, true), (true, false)])
    func `an end leaves an alert still open if its entry is older, and its next incident pages`(
        age: Int64?, pages: (every: Bool, eachIncident: Bool)
    ) {
        let entry = Self.entry([1, 2], [])
        let end = IncidentEnd(
            knownAt: age.map { Self.now - .seconds($0) }, pagesEveryIntegration: pages.every)
        let next = Decision.entry(
            replacing: entry, of: entry.timestamp, after: [1: end], pagesEachIncident: pages.eachIncident)
        let changes = age != 20 && (pages.every || pages.eachIncident)
        #expect(next.map { [$0.firing, $0.stillOpen] } == (changes ? [[2], [1]] : nil))
    }
}
