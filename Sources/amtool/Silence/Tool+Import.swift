import AMClient
import AMText

extension ToolCommand {
    static var silenceImport: ToolCommand {
        leaf(
            "import",
            "Create silences from the JSON of `amtool silence export`. Prints their IDs.",
            flags: [
                .toggle("force", \.createsAll, help: "Create new silences, even if the IDs exist.").short(
                    "f"),
                .value(
                    "worker", \.workers, default: "32",
                    help: "The number of parallel requests. 0: the default."
                ) { text in
                    // Go's parser accepts fractions and truncates them.
                    let number = try GoNumber.parseTruncated(text)
                    if number < 0 { throw FlagError("--worker must not be negative") }
                    return number == 0 ? 32 : number
                }.short("w"),
            ],
            arguments: [
                .one("input-file", \.argument, help: "The file. Default: standard input.")
            ],
            action: Tool.importSilences)
    }
}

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
        let entries = silences.enumerated().map { ImportEntry(number: $0.offset + 1, silence: $0.element) }
        let overrides: [ImportEntry] = entries.filter(\.silence.isOverride).sorted {
            ($0.silence.startsAt.moment, $0.silence.id) < ($1.silence.startsAt.moment, $1.silence.id)
        }
        await post(overrides, workers: 1, known, over: client, &progress)
        await post(
            entries.filter { !$0.silence.isOverride }, workers: options.workers, known, over: client,
            &progress)
        erase(&progress)
        if progress.isShown { warn(progress.summary(at: system.steady())) }
        return progress.failures
    }

    private func post(
        _ entries: [ImportEntry], workers: Int, _ known: KnownSilences, over client: AlertmanagerClient,
        _ progress: inout ImportProgress
    ) async {
        let forgetsIDs = options.createsAll
        await withTaskGroup(of: Posted.self) { group in
            var remaining = entries[...]
            var known = known
            // Starts the next request that is needed.
            func startNext() {
                while let next = remaining.popFirst() {
                    if !forgetsIDs, let id = known.claim(next.silence) {
                        progress.wasKnown()
                        writeLine(id + "\n", &progress)
                        continue
                    }
                    let isNew = forgetsIDs || !known.mayHave(next.silence.id)
                    group.addTask { await Posted(next, isNew: isNew, over: client) }
                    return
                }
            }
            for _ in 0..<min(workers, entries.count) { startNext() }
            while let posted = await group.next() {
                switch posted.result {
                case .success(let id):
                    progress.ended(failed: false)
                    if let text = posted.entry.silence.contradiction {
                        erase(&progress)
                        warn("Warning: silence id='\(id)': \(text)")
                    }
                    writeLine(id + "\n", &progress)
                case .failure(let error):
                    progress.ended(failed: true)
                    erase(&progress)
                    warn(posted.entry.message(for: error))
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

/// A silence as the file has it.
private struct ImportEntry: Sendable {
    /// Its position in the file, counting from 1.
    var number: Int
    var silence: PostableSilence

    /// Names the silence by its ID, or by its position if it has none, as in a handwritten file.
    func message(for error: ClientError) -> String {
        let position = silence.id.isEmpty ? " (silence \(number) of the input)" : ""
        return "Error adding silence id='\(silence.id)': \(error.description)\(position)"
    }
}

/// The result of posting one silence.
private struct Posted: Sendable {
    var entry: ImportEntry
    var result: Result<String, ClientError>

    /// Posts a silence, without its id if `isNew`. If the server does not know the id, posts it again as new.
    init(_ entry: ImportEntry, isNew: Bool, over client: AlertmanagerClient) async {
        self.entry = entry
        var silence = entry.silence
        if isNew { silence.id = "" }
        result = await Self.post(silence, over: client)
        if case .failure(let error) = result, error.kind == .refused(status: 404), !silence.id.isEmpty {
            silence.id = ""
            result = await Self.post(silence, over: client)
        }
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
