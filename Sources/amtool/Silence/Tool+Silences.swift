import AMClient
import AMCore
import AMText

// What the commands that read or change silences share.
extension Tool {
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

    /// Changes silences and shows the changed ones, even if others fail.
    func changeSilences(
        _ verb: String, _ ids: [String], as formats: OutputFormats,
        _ change: (inout PostableSilence) throws(ToolError) -> Void
    ) async throws(ToolError) {
        if ids.isEmpty { throw ToolError("no silence IDs specified") }
        let client = try await client()
        var changed: [APISilence] = []
        var written: [WrittenSilence] = []
        var failure: ToolError?
        do throws(ToolError) {
            try await forEach(ids, verb) { (id) throws(ToolError) in
                var silence = try await ask { () async throws(ClientError) in try await client.silence(id) }
                let previous: APISilence = silence
                try change(&silence.content)
                let content = silence.content
                let posted = try await ask { () async throws(ClientError) in
                    try await client.postWithWarning(content)
                }
                silence.id = posted.id
                if let text = content.contradiction ?? posted.warning {
                    warn("Warning: silence id='\(silence.id)': \(text)")
                }
                warnOfUnchosenStart(of: content)
                changed.append(silence)
                written.append(WrittenSilence(id: posted.id, content: content, previous: previous))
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
        await noteWrites(written, client)
        if let failure { throw failure }
    }

    /// Warns if `--start` makes a series begin on a day on which it does not repeat. For example, `--start=22:00`
    /// with `--repeat=sat` also mutes tonight. Without the flag, the silence is meant to begin now.
    func warnOfUnchosenStart(of silence: PostableSilence) {
        guard !options.start.isEmpty, let days = silence.repetition,
            let day = Repetition.unchosenDay(of: silence.startsAt.moment, in: days, zones: system.zones())
        else { return }
        warn(
            "Warning: --start is on a \(day), not on a day of the series.\n"
                + "The silence applies then too. To avoid that, give --start a date.")
    }

    /// Runs an operation for every id, even after a failure. With several ids, each failure is reported.
    func forEach(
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
