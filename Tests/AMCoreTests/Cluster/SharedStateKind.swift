import AMCore
import AMText

/// A kind of state that the nodes of a cluster share, and how one node comes to have it.
enum SharedStateKind: CaseIterable {
    case alert, resolvedAlert, recurringAlert, refreshedAlert, changedDetails, manualPage, inboundAlert
    case inboundRecovery, silence, largeSilence, editedSilence, expiredSilence, acknowledgement, override
    case beat, escalation, finalStatus, silenceNotice, handoverNotice, bundle, fetching

    typealias Step = (inout ClusterScene, _ node: Int) throws -> Void

    /// Groups are flushed after 1 second, and then every 5.
    var settings: Settings {
        var settings = Settings.rotating(steps: [.to("backup", after: 900)])
        switch self {
        case .beat: settings.heartbeats = [Heartbeat(name: "job", timeout: .hours(1))]
        case .silenceNotice: settings.changeIntegrations { $0.notifySilenced = true }
        case .handoverNotice: settings.changeIntegrations { $0.notifyHandover = true }
        case .bundle:
            settings = .paced(120) { ($0.kind, $0.sender, $0.ackDuration) = ("twilio", 1, .hours(1)) }
            settings.ackKeys = .simulated
        default: break
        }
        (settings.route.groupWait, settings.route.groupInterval) = (.seconds(1), .seconds(5))
        return settings
    }

    /// What happens on one node, and a part of a line of `SharedState.summary` that shows the result.
    var script: (steps: [Step], result: String) {
        let (fire, resolve, wait): (Step, Step, Step) = (
            Self.post(for: 9_000), Self.post(for: 0), { _, _ in }
        )
        switch self {
        case .alert: return ([fire], "webhook, 1 firing")
        case .resolvedAlert: return ([fire, resolve, wait], "webhook, 0 firing")
        case .recurringAlert: return ([fire, resolve, Self.post(for: 9_000, "again")], "again")
        case .refreshedAlert:
            return ([Self.post(for: 6, "kept"), Self.post(for: 9_000, "kept"), wait], "kept")
        case .changedDetails: return ([fire, Self.post(for: 9_000, "worse")], "worse")
        case .manualPage: return ([Self.page], "Paged by support")
        case .inboundAlert: return ([Self.report("warning"), Self.report("critical"), wait], "critical")
        case .inboundRecovery:
            return ([Self.report("critical"), Self.report(nil), wait], "webhook, 0 firing")
        case .silence: return ([Self.silence("first")], "first")
        case .largeSilence: return ([Self.silence(String(repeating: "long ", count: 1_000))], "long")
        case .editedSilence: return ([Self.silence("first"), Self.silence("second")], "second")
        case .expiredSilence: return ([Self.silence("first"), Self.expire], "expired")
        case .acknowledgement:
            return (
                [fire, Self.set(SilenceDraft("A", 0...9_000, SilenceDraft.acknowledging))], "amserver_ack"
            )
        case .override: return ([Self.set(.override(by: "team", 0...9_000))], "amserver_override")
        case .beat: return ([Self.input { .beat("job", $0.request()) }], "heartbeat/job beat")
        case .escalation: return ([fire, Self.escalate], "steps_status")
        case .finalStatus: return ([fire, Self.leaveUnanswered], "webhook_status")
        case .silenceNotice: return ([fire, Self.silence("first")], "silenced/")
        case .handoverNotice: return ([Self.set(.override(by: "team", 0...9_000))], "oncall/rota")
        case .bundle: return ([Self.fireTwoGroups], " groups,")
        case .fetching: return ([Self.input { _ in .fetching("bot", hasFailed: true) }], "presses/bot")
        }
    }

    private static func input(_ make: @escaping (inout ClusterScene) -> Input) -> Step {
        { scene, node in
            let input = make(&scene)
            scene.turn(node, [input])
        }
    }

    private static func post(for span: Int64, _ summary: String = "down") -> Step {
        input { scene in
            let now = scene.wall(scene.seconds)
            let alert = PlainAlert(
                labels: ["alertname": "A"], annotations: ["summary": summary], startsAt: now,
                endsAt: now + .seconds(span))
            return .alerts(AlertBatch(alerts: [alert], now: now), scene.request())
        }
    }

    private static func report(_ severity: String?) -> Step {
        input { scene in
            let now = scene.wall(scene.seconds)
            return .alerts(AlertBatch(InboundPost("A", severity, at: now), now: now), scene.request())
        }
    }

    private static func set(_ draft: SilenceDraft) -> Step { input { .setSilence(draft, $0.request()) } }

    /// Creates a silence, or edits the one that exists.
    private static func silence(_ comment: String) -> Step {
        { scene, node in
            let id = scene.nodes[node].disk.silences.keys.first ?? ""
            scene.silence("A", id: id, until: 9_000, comment: comment, at: node)
        }
    }

    private static func expire(_ scene: inout ClusterScene, _ node: Int) {
        for id in scene.nodes[node].disk.silences.keys { scene.expire(id, at: node) }
    }

    private static func fireTwoGroups(_ scene: inout ClusterScene, _ node: Int) {
        let alerts: [PlainAlert] = ["A", "B"].map { PlainAlert(labels: ["alertname": $0]) }
        let batch = AlertBatch(alerts: alerts, now: scene.wall(scene.seconds), resolveTimeout: .hours(1))
        scene.turn(node, [.alerts(batch, scene.request())])
    }

    private static func page(_ scene: inout ClusterScene, _ node: Int) throws {
        let sender = PageSender(identity: "user:support")
        let route = PageRoute(
            to: "rota", pageID: sender.pageID(forRequest: "1"), in: scene.nodes[node].value.view(),
            at: scene.wall(scene.seconds))
        let page = PageRequest(labels: route.labels, summary: "Help", link: "", by: sender, named: "support")
        scene.turn(node, [.page(page, scene.request())])
    }

    private static func escalate(_ scene: inout ClusterScene, _ node: Int) {
        let view = scene.nodes[node].value.view()
        let asked = EscalationRequest(
            view.slotsByGroup([.lowest]), by: "me", seenAt: nil, in: view, at: scene.wall(scene.seconds))
        scene.turn(node, [.escalate(asked, scene.request())])
    }

    private static func leaveUnanswered(_ scene: inout ClusterScene, _ node: Int) {
        for (_, _, call) in scene.notifications.prefix(1) {
            scene.turn(node, [.finalStatus(FinalStatus(of: call, .failed("no-answer"), after: .seconds(1)))])
        }
    }
}

extension Settings {
    fileprivate mutating func changeIntegrations(_ change: (inout IntegrationRef) -> Void) {
        for i in receivers.indices where !receivers[i].integrations.isEmpty {
            change(&receivers[i].integrations[0])
        }
    }
}
