import AMClient
import AMCore
import AMText

// `amtool ack` and `amtool oncall`.
extension Tool {
    func acknowledge() async throws(ToolError) {
        let matchers = try matchers()
        guard !matchers.isEmpty else {
            let running = try await silences(expired: false).filter {
                $0.isAcknowledgement && $0.state == "active"
            }
            return write(
                options.isQuiet ? running.map { $0.id + "\n" }.joined() : try formats.text(running),
                isPainted: true)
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
            return try await post(silence, to: client)
        } catch {
            rejection = error
        }
        guard rejection.kind == .refused(status: 403) else { throw ToolError(posting: rejection) }
        for pins in try await scopeLabelsOfOwnAlerts(matching: matchers, client, rejection: rejection) {
            silence.matchers =
                matchers.map(APIMatcher.init) + pins.labels.map { APIMatcher(name: $0.name, value: $0.value) }
            do throws(ClientError) { try await post(silence, to: client) } catch {
                throw ToolError(posting: error)
            }
        }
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

    /// Posts a silence whose annotations only AMServer knows, and prints its id.
    func postForOnCall(_ silence: PostableSilence) async throws(ToolError) {
        let client = try await client()
        let schedules = try await onCall(client, from: nil, to: nil)
        // A server that runs the old AMServer 0.1.0 would store an override as an ordinary silence. It can be
        // recognized by its schedules, which list no members.
        if silence.annotations[SilenceAnnotation.override] != nil, schedules.allSatisfy(\.members.isEmpty) {
            throw ToolError(
                schedules.isEmpty
                    ? "no receiver of the server has on_call"
                    : "overrides need a server of version 0.2.0 or later")
        }
        do throws(ClientError) { try await post(silence, to: client) } catch {
            throw ToolError(posting: error)
        }
    }

    private func post(_ silence: PostableSilence, to client: AlertmanagerClient) async throws(ClientError) {
        let (id, warning) = try await client.postWithWarning(silence)
        if let warning { warn("Warning: " + warning) }
        write(id + "\n")
    }

    /// Throws unless the server has the on-call API. Alertmanager would accept the annotations and create an
    /// ordinary silence.
    func requireOnCall(_ client: AlertmanagerClient) async throws(ToolError) {
        _ = try await onCall(client, from: nil, to: nil)
    }

    func showOnCall() async throws(ToolError) {
        let start = try time(options.start, flag: "start")
        let end = try time(options.end, flag: "end", from: start)
        let first = start?.moment ?? system.now()
        let last = end?.moment ?? first
        if let text = Schedule.rangeError(from: first, to: last) { throw ToolError(text) }
        let all: [APIOnCall]
        if !readsFile {
            all = try await onCall(try await client(), from: start, to: end)
        } else {
            let settings = try await settings()
            all = zip(settings.schedules, settings.participantsWhoMayStandIn).map { schedule, members in
                let shifts = schedule.periods(from: first, to: last).map {
                    APIOnCall.Shift(
                        member: $0.participant, startsAt: $0.startsAt.map { APITime($0) },
                        endsAt: $0.endsAt.map { APITime($0) })
                }
                return APIOnCall(receiver: schedule.name, shifts: shifts, members: members)
            }
        }
        write(formats.text(all), isPainted: true)
        warnOfConflicts(all.flatMap(\.conflicts))
        if readsFile, first < system.now() {
            warn("Warning: past shifts are computed from this file. Only a server knows who was on call.")
        }
        if all.isEmpty { warn("Warning: no receiver of the configuration has on_call.") }
    }

    func onCall(_ client: AlertmanagerClient, from start: APITime?, to end: APITime?)
        async throws(ToolError) -> [APIOnCall]
    {
        do throws(ClientError) {
            return try await client.onCall(from: start, to: end)
        } catch {
            guard error.kind == .refused(status: 404) else { throw ToolError(error.description) }
            throw ToolError("this needs AMServer's on-call API, which the server at this URL does not have")
        }
    }
}

extension ToolError {
    fileprivate init(posting error: ClientError) {
        self.init(error.kind == .refused(status: 400) ? error.message : error.description)
    }
}

extension APISilence {
    var isAcknowledgement: Bool { content.isAcknowledgement }
}

extension PostableSilence {
    var isAcknowledgement: Bool { annotations[SilenceAnnotation.acknowledgement] != nil }
}

extension OutputFormats {
    fileprivate func text(_ all: [APIOnCall]) -> String {
        if output == .json { return Self.list(all.map(\.json)) }
        let header = ["Receiver", "On Call", "Starts At", "Ends At", "Instead Of"]
        let rows = all.flatMap { one in
            one.shifts.map {
                [
                    one.receiver, $0.member.isEmpty ? "(not known)" : $0.member, $0.startsAt.map(date) ?? "-",
                    $0.endsAt.map(date) ?? "-",
                    $0.override?.replaces ?? "",
                ]
            }
        }
        let hasOverrides = all.contains { $0.shifts.contains { $0.override != nil } }
        return table(([header] + rows).map { $0.dropLast(hasOverrides ? 0 : 1).map { FittedTable.Cell($0) } })
    }
}

extension EscalationStep {
    var words: String { "\(receiver) after \(after.prometheusText) if \(condition.rawValue)" }
}

extension ToolOptions {
    static var ack: ToolCommand {
        leaf(
            "ack",
            help(
                """
                Acknowledge the firing alerts that match, and print the ID. Without matchers, show what is \
                acknowledged.

                Repeats and escalation stop; new alerts and resolved notifications are still sent. \
                `amtool silence expire ID` takes it back.
                """, matchersOf: "ack"),
            flags: [
                .string("author", \.author, help: "Who acknowledges. Default: the current user.").short(
                    "a"),
                .string(
                    "duration", \.duration, default: "1h", help: "After this time the alerts notify again."
                ).short("d"),
                .string("comment", \.comment, help: "A note for the others.").short("c"),
                .toggle("quiet", \.isQuiet, help: "Print IDs only.").short("q"),
            ], arguments: [matchers])
    }

    static var onCall: ToolCommand {
        group(
            "oncall", "Show who is on call, and hand over shifts.",
            [showOnCall, onCallHours, addOverride, swapShifts, listOverrides, calendarURL])
    }

    private static var showOnCall: ToolCommand {
        leaf(
            "show", "Show who is on call.",
            flags: [
                .toggle(
                    "me", \.showsOwnShifts,
                    help: "Show your own shifts over all schedules, and your calendar."),
                .string(
                    "author", \.author,
                    help: "With --me and no login: who you are. Default: the current user."
                ).short("a"),
                .string("start", \.start, help: "From this time: \(timeForms). Default: now."),
                .string("end", \.end, help: "Until this time, at most 90 days later. Default: the start."),
                .string(
                    "config.file", \.configFile, help: "Use this configuration file instead of a server."),
            ] + additionFlags, isDefault: true)
    }
}
