import AMClient
import AMText

// `amtool silence import`.
extension Tool {
    /// Source: cli/silence_import.go.
    func importSilences() async throws(ToolError) {
        let path = options.argument
        if !path.isEmpty { try checkFile(path) }
        let bytes = try system.text(of: path.isEmpty ? ToolEnvironment.standardInputPath : path)
        let list = ImportedSilences(bytes)
        var failures = 0
        if !list.silences.isEmpty {
            let client = try await client(timing: .eachRequest)
            let known = options.createsAll ? KnownSilences() : try await knownSilences(client)
            failures = await post(list.silences, known, over: client)
        }
        if let failure = list.failure {
            throw ToolError("couldn't unmarshal input data, is it JSON?: \(failure)")
        }
        if failures > 0 {
            throw ToolError("couldn't import \(failures) out of \(list.silences.count) silences")
        }
    }

    private func knownSilences(_ client: AlertmanagerClient) async throws(ToolError) -> KnownSilences {
        do throws(ClientError) {
            return KnownSilences(try await client.silences(), at: system.now())
        } catch {
            // A user who may write but not read can still import, without the search for duplicates.
            if case .refused = error.kind { return KnownSilences() }
            throw ToolError(error.description)
        }
    }

    /// Posts the silences that the server lacks, and prints the ids of all.
    /// - Returns: The number of failures.
    private func post(
        _ silences: [PostableSilence], _ known: KnownSilences, over client: AlertmanagerClient
    ) async -> Int {
        var progress = ImportProgress(
            total: silences.count, isShown: system.isTerminal(2), startedAt: system.steady())
        // The override that is posted last wins, so post them singly, in the order of `Override.yields`.
        let overrides: [PostableSilence] = silences.filter(\.isOverride).sorted {
            ($0.startsAt.moment, $0.id) < ($1.startsAt.moment, $1.id)
        }
        await post(overrides, workers: 1, known, over: client, &progress)
        await post(
            silences.filter { !$0.isOverride }, workers: options.workers, known, over: client, &progress)
        erase(&progress)
        if progress.isShown { warn(progress.summary(at: system.steady())) }
        return progress.failures
    }

    private func post(
        _ silences: [PostableSilence], workers: Int, _ known: KnownSilences, over client: AlertmanagerClient,
        _ progress: inout ImportProgress
    ) async {
        let forgetsIDs = options.createsAll
        await withTaskGroup(of: Posted.self) { group in
            var remaining = silences[...]
            var known = known
            // Starts the next request that is needed.
            func startNext() {
                while var next = remaining.popFirst() {
                    if !forgetsIDs, let id = known.claim(next) {
                        progress.wasKnown()
                        writeLine(id + "\n", &progress)
                        continue
                    }
                    if forgetsIDs || !known.mayHave(next.id) { next.id = "" }
                    let silence = next
                    group.addTask { await Posted(silence, over: client) }
                    return
                }
            }
            for _ in 0..<min(workers, silences.count) { startNext() }
            while let posted = await group.next() {
                switch posted.result {
                case .success(let id):
                    progress.ended(failed: false)
                    if let text = posted.contradiction {
                        erase(&progress)
                        warn("Warning: silence id='\(id)': \(text)")
                    }
                    writeLine(id + "\n", &progress)
                case .failure(let error):
                    progress.ended(failed: true)
                    erase(&progress)
                    warn("Error adding silence id='\(posted.id)': \(error.description)")
                }
                if let line = progress.draw(at: system.steady()) {
                    system.errors(Array(line.utf8))
                }
                startNext()
            }
        }
    }

    private func writeLine(_ text: String, _ progress: inout ImportProgress) {
        // The progress line has to be cleared only if both outputs go to the terminal.
        if system.isTerminal(1) { erase(&progress) }
        write(text)
    }

    private func erase(_ progress: inout ImportProgress) {
        if let erasure = progress.erase() { system.errors(Array(erasure.utf8)) }
    }
}

/// The result of posting one silence.
private struct Posted: Sendable {
    /// The id in the last request.
    var id: String
    var result: Result<String, ClientError>
    /// A warning if the silence can never match an alert, or nil.
    var contradiction: String?

    /// Posts a silence. If the server does not know its id, posts it again as a new one.
    init(_ silence: PostableSilence, over client: AlertmanagerClient) async {
        var silence = silence
        result = await Self.post(silence, over: client)
        if case .failure(let error) = result, error.kind == .refused(status: 404), !silence.id.isEmpty {
            silence.id = ""
            result = await Self.post(silence, over: client)
        }
        id = silence.id
        contradiction = silence.contradiction
    }

    private static func post(
        _ silence: PostableSilence, over client: AlertmanagerClient
    ) async -> Result<String, ClientError> {
        do throws(ClientError) {
            return .success(try await client.post(silence))
        } catch {
            return .failure(error)
        }
    }
}
