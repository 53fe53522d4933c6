import AMClient
import AMCore
import AMText

extension ToolCommand {
    static var ack: ToolCommand {
        leaf(
            "ack",
            help(
                """
                Acknowledge the firing alerts that match, and print the ID. Without matchers, show what is \
                acknowledged.

                Repeats and escalation stop; new alerts and resolved notifications are still sent. \
                `amtool silence expire ID` ends it, and notifies again.
                """, matchersOf: "ack"),
            flags: [
                .string("author", \.author, help: "Who acknowledges. Default: the current user.").short(
                    "a"),
                .string(
                    "duration", \.duration,
                    help: "After this time the alerts notify again. Default: 1h, or until manual pages end."
                ).short("d"),
                .string("comment", \.comment, help: "A note for the others.").short("c"),
                .toggle("quiet", \.isQuiet, help: "Print IDs only.").short("q"),
            ], arguments: [matchers],
            action: Tool.acknowledge)
    }
}

// `amtool ack`.
extension Tool {
    func acknowledge() async throws(ToolError) {
        let matchers = try matchers()
        guard !matchers.isEmpty else {
            let running = try await silences(expired: false).filter {
                $0.isAcknowledgement && $0.state == "active"
            }
            write(
                options.isQuiet ? running.map { $0.id + "\n" }.joined() : try formats.text(running),
                isPainted: true)
            if !options.givenFlags.isDisjoint(with: ["duration", "comment", "author"]) {
                note("Note: nothing was acknowledged, because no matcher was given.")
            }
            return
        }
        let now = APITime(system.now())
        let duration: String = Self.given(options.duration) ?? DefaultAcknowledgement.duration.prometheusText
        let blank = PostableSilence(
            matchers: [], startsAt: now, endsAt: try Self.end(of: now, after: duration),
            createdBy: author, comment: options.comment.isEmpty ? "Acknowledged." : options.comment,
            annotations: APILabels([(SilenceAnnotation.acknowledgement, "true")]))
        let client = try await client()
        try await requireOnCall(client)
        var silence: PostableSilence = try await acknowledgement(like: blank, matching: matchers, client)
        let rejection: ClientError
        do throws(ClientError) {
            let id: String = try await post(silence, to: client)
            return await noteWrites([WrittenSilence(id: id, content: silence)], client)
        } catch {
            rejection = error
        }
        guard rejection.kind == .refused(status: 403) else { throw ToolError(posting: rejection) }
        var written: [WrittenSilence] = []
        for pins in try await scopeLabelsOfOwnAlerts(matching: matchers, client, rejection: rejection) {
            let pinned: [Matcher] = pins.labels.compactMap {
                try? Matcher(name: $0.name, op: .equal, value: $0.value)
            }
            silence = try await acknowledgement(like: blank, matching: matchers + pinned, client)
            do throws(ClientError) {
                written.append(WrittenSilence(id: try await post(silence, to: client), content: silence))
            } catch {
                await noteWrites(written, client)
                throw ToolError(posting: error)
            }
        }
        await noteWrites(written, client)
    }

    /// Gives `blank` its matchers. If no duration was chosen and only manual pages match, it lasts until they end.
    private func acknowledgement(
        like blank: PostableSilence, matching matchers: [Matcher], _ client: AlertmanagerClient
    )
        async throws(ToolError) -> PostableSilence
    {
        var silence: PostableSilence = blank
        silence.matchers = matchers.map(APIMatcher.init)
        let ofName: [Matcher] = matchers.filter { $0.name == "alertname" }
        guard options.duration.isEmpty, ofName.allSatisfy({ $0.matches(ManualPage.alertname) }) else {
            return silence
        }
        let query: AMClient.AlertQuery = .including(matchers)
        let alerts: [(labels: LabelSet, endsAt: Timestamp)] =
            try await ask { () async throws(ClientError) in try await client.alerts(query) }
            .map { alert in
                (LabelSet(alert.labels.pairs.map { Label($0.name, $0.value) }), alert.endsAt.moment)
            }
        let endOfPages: Timestamp? = DefaultAcknowledgement.endOfPages(
            alerts.filter { matchers.matches($0.labels) })
        guard endOfPages != nil else { return silence }
        // Count from the server's time. If this machine's clock were ahead, the policy would reject the end.
        let limit = try await ask { () async throws(ClientError) in try await client.silenceLimit() }
        silence.endsAt = APITime(
            DefaultAcknowledgement.end(
                from: limit.now, endOfPages: endOfPages, maxDuration: limit.maxDuration))
        // An ordinary alert that has begun since the lookup must not be acknowledged for a day.
        if !ofName.contains(where: { $0.op == .equal }) {
            silence.matchers.append(APIMatcher(name: "alertname", value: ManualPage.alertname))
        }
        return silence
    }

    /// Some users may acknowledge only alerts with certain labels, such as `team`. Returns the values that
    /// those labels have in the matching alerts, leaving out alerts that the user may not acknowledge. Each
    /// returned label set needs a separate acknowledgement.
    /// - Throws: `rejection` if the user's permission is not restricted by labels, or an error that says why
    ///   there is nothing to acknowledge.
    private func scopeLabelsOfOwnAlerts(
        matching matchers: [Matcher], _ client: AlertmanagerClient, rejection: ClientError
    )
        async throws(ToolError) -> [LabelSet]
    {
        let scopes = try await ask { () async throws(ClientError) in try await client.acknowledgementScopes()
        }
        guard !scopes.grants.isEmpty else { throw ToolError(posting: rejection) }
        let grants = scopes.grants.map { $0.compactMap { try? Matcher($0) } }
        let allowed = grants + scopes.pages.map { $0.compactMap { try? Matcher($0) } }
        let matching = try await ask { () async throws(ClientError) in try await client.alerts() }
            .map { LabelSet($0.labels.pairs.map { Label($0.name, $0.value) }) }.filter {
                matchers.matches($0)
            }
        guard !matching.isEmpty else { throw ToolError(Alertmanager.nothingToAcknowledge) }
        let own = matching.compactMap { labels in
            // An alert that lacks one of the permission's labels belongs to no team, so leave it out.
            allowed.first { $0.matches(labels) && $0.allSatisfy { labels[$0.name] != nil } }
                .map { grant in LabelSet(grant.map { Label($0.name, labels[$0.name] ?? "") }) }
        }
        let rule = "you may acknowledge only alerts with " + grants.map(\.listText).joined(separator: " or ")
        guard !own.isEmpty else { throw ToolError("not acknowledged: \(rule)") }
        if own.count < matching.count {
            warn(
                "Warning: left out \(matching.count - own.count) of \(matching.count) alerts, because \(rule)."
            )
        }
        var seen = Set<LabelSet>()
        return own.filter { seen.insert($0).inserted }
    }
}

extension APISilence {
    var isAcknowledgement: Bool { content.isAcknowledgement }
}

extension PostableSilence {
    var isAcknowledgement: Bool { annotations[SilenceAnnotation.acknowledgement] != nil }
}
