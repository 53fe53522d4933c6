import AMClient
import AMCore
import AMText

// `amtool silence`, without import.
extension Tool {
    /// Source: cli/silence_query.go.
    func querySilences() async throws(ToolError) {
        let all = try await silences(expired: options.showsExpired)
        let shown = SilenceFilter(options, now: system.now()).chosen(of: all)
        if options.isQuiet {
            write(shown.map { $0.id + "\n" }.joined())
        } else {
            write(try originalFormats.text(shown), isPainted: true)
        }
        warnOfIgnoredOverrides(among: shown)
    }

    /// Returns the silences that the matchers select. Only servers of version `firstWithStates` or later
    /// filter them by `expired`, so callers must filter by state again.
    func silences(expired: Bool) async throws(ToolError) -> [APISilence] {
        var query = SilenceQuery(filters: try filters())
        let (client, version) = try await clientAndVersion()
        if let version, !version.lexicographicallyPrecedes(Self.firstWithStates) {
            query.showsActive = !expired
            query.showsPending = !expired
            query.showsExpired = expired
        }
        let asked = query
        return try await ask { () async throws(ClientError) in try await client.silences(asked) }
    }

    /// The first Alertmanager version (major and minor) whose API filters silences by state.
    private static var firstWithStates: [Int] { [0, 34] }

    /// Source: cli/silence_add.go.
    func addSilence() async throws(ToolError) {
        let matchers = try matchers()
        if matchers.isEmpty { throw ToolError("no matchers specified") }
        let start = try compatibleTime(options.start) ?? APITime(system.now())
        let named = try compatibleTime(options.end, from: start)
        let end = if let named { named } else { try Self.end(of: start, after: options.duration) }
        if end.moment < start.moment { throw ToolError("silence cannot start after it ends") }
        if options.requiresComment && options.comment.isEmpty {
            throw ToolError("comment required by config")
        }
        let own = [
            (SilenceAnnotation.untilResolved, options.untilResolved),
            (SilenceAnnotation.repetition, Repetition.withSingleDays(options.repetition)),
        ].filter { !$0.1.isEmpty }
        let silence = PostableSilence(
            matchers: matchers.map(APIMatcher.init), startsAt: start, endsAt: end, createdBy: author,
            comment: options.comment,
            annotations: APILabels(try annotations().pairs.map { ($0.name, $0.value) } + own))
        let client = try await client()
        if !own.isEmpty { try await requireOnCall(client) }
        let id = try await ask { () async throws(ClientError) in try await client.post(silence) }
        if let text = SilenceContradiction.warning(about: matchers) { warn("Warning: " + text) }
        write(id + "\n")
    }

    var author: String { options.author.isEmpty ? system.userName() : options.author }

    static func end(of start: APITime, after text: String) throws(ToolError) -> APITime {
        let length: GoDuration
        do throws(TimeError) {
            length = try GoDuration.parsePrometheus(text)
        } catch {
            throw ToolError(error.text)
        }
        if length == .zero { throw ToolError("silence duration must be greater than 0") }
        var end = APITime(start.moment + length)
        end.offsetSeconds = start.offsetSeconds
        return end
    }

    /// Source: cli/silence_expire.go.
    func expireSilences() async throws(ToolError) {
        if options.arguments.isEmpty { throw ToolError("no silence IDs specified") }
        let client = try await client()
        try await forEach(options.arguments, "expire") { (id) throws(ToolError) in
            let warning = try await ask { () async throws(ClientError) in
                try await client.expireWithWarning(id)
            }
            if let warning { warn("Warning: silence id='\(id)': \(warning)") }
        }
    }

    /// Source: cli/silence_update.go.
    func updateSilences() async throws(ToolError) {
        try await changeSilences("update", options.arguments, as: originalFormats) {
            (silence) throws(ToolError) in
            try change(&silence)
        }
    }

    /// Changes silences and shows the changed ones, even if others fail.
    func changeSilences(
        _ verb: String, _ ids: [String], as formats: OutputFormats,
        _ change: (inout PostableSilence) throws(ToolError) -> Void
    ) async throws(ToolError) {
        if ids.isEmpty { throw ToolError("no silence IDs specified") }
        let client = try await client()
        var changed: [APISilence] = []
        var failure: ToolError?
        do throws(ToolError) {
            try await forEach(ids, verb) { (id) throws(ToolError) in
                var silence = try await ask { () async throws(ClientError) in try await client.silence(id) }
                try change(&silence.content)
                let content = silence.content
                let posted = try await ask { () async throws(ClientError) in
                    try await client.postWithWarning(content)
                }
                silence.id = posted.id
                if let text = content.contradiction ?? posted.warning {
                    warn("Warning: silence id='\(silence.id)': \(text)")
                }
                changed.append(silence)
            }
        } catch {
            failure = error
        }
        if failure == nil || !changed.isEmpty {
            if options.isQuiet {
                write(changed.map { $0.id + "\n" }.joined())
            } else {
                write(try formats.text(changed), isPainted: true)
            }
        }
        if let failure { throw failure }
    }

    /// Applies the flags of `update` to a silence.
    private func change(_ silence: inout PostableSilence) throws(ToolError) {
        if let start = try compatibleTime(options.start) { silence.startsAt = start }
        if let end = try compatibleTime(options.end, from: options.start.isEmpty ? nil : silence.startsAt) {
            silence.endsAt = end
        } else if !options.duration.isEmpty {
            silence.endsAt = try Self.end(of: silence.startsAt, after: options.duration)
        }
        if silence.endsAt.moment < silence.startsAt.moment {
            throw ToolError("silence cannot start after it ends")
        }
        if !options.comment.isEmpty { silence.comment = options.comment }
    }

    /// Runs an operation for every id, even after a failure. With several ids, each failure is reported.
    private func forEach(
        _ ids: [String], _ verb: String, _ body: (String) async throws(ToolError) -> Void
    ) async throws(ToolError) {
        var failures = 0
        for id in ids {
            do throws(ToolError) {
                try await body(id)
            } catch {
                if ids.count == 1 { throw error }
                failures += 1
                warn("Error: cannot \(verb) silence id='\(id)': \(error.text)")
            }
        }
        if failures > 0 { throw ToolError("couldn't \(verb) \(failures) out of \(ids.count) silences") }
    }
}

extension APIMatcher {
    init(_ matcher: Matcher) {
        self.init(
            name: matcher.name, value: matcher.value,
            isRegex: matcher.op == .regexp || matcher.op == .notRegexp,
            isEqual: matcher.op == .equal || matcher.op == .regexp)
    }
}
