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
                    "duration", \.duration, default: "1h", help: "After this time the alerts notify again."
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
            if !options.omittedFlags.isSuperset(of: ["duration", "comment", "author"]) {
                note("Note: nothing was acknowledged, because no matcher was given.")
            }
            return
        }
        let now = APITime(system.now())
        var silence = PostableSilence(
            matchers: matchers.map(APIMatcher.init), startsAt: now,
            endsAt: try Self.end(of: now, after: options.duration),
            createdBy: author, comment: options.comment.isEmpty ? "Acknowledged." : options.comment,
            annotations: APILabels([(SilenceAnnotation.acknowledgement, "true")]))
        let client = try await client()
        try await requireOnCall(client)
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
            silence.matchers =
                matchers.map(APIMatcher.init) + pins.labels.map { APIMatcher(name: $0.name, value: $0.value) }
            do throws(ClientError) {
                written.append(WrittenSilence(id: try await post(silence, to: client), content: silence))
            } catch {
                await noteWrites(written, client)
                throw ToolError(posting: error)
            }
        }
        await noteWrites(written, client)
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
