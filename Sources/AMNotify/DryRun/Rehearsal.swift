package import AMModel
package import AMText
internal import Synchronization

// A shadow node tests whether each notification could be sent by rendering it in a dry run (a "rehearsal").
// Its machine may lack the receivers' secret files, so made-up contents replace the missing ones.
extension LoadedConfiguration {
    /// The made-up contents of a missing file, tried in order. `1` is a valid token, topic or chat ID. The
    /// second value is for files that must contain a URL.
    private static let madeUpContents = ["1", "https://made-up.invalid/"]

    /// Renders a notification in a dry run.
    /// - Returns: Why the notification would fail or differ from its templates, or nil if there is no
    ///   problem.
    package func rehearse(_ notification: Notification, in context: IntegrationContext) async -> String? {
        for content in Self.madeUpContents {
            let (dryRun, notes) = (DryRun(hiding: DryRunSecrets([])), RehearsalNotes())
            let recording = dryRun.recordingContext(in: notes.observing(context, missingFilesHold: content))
            let ending = await deliver(notification, in: recording) { notes.add("route label \($0): \($1)") }
            let seen = notes.seen
            if let failure = seen.failures.first { return dryRun.redacted(failure) }
            guard case .failed(let text, _, _) = ending.result else { return nil }
            // The dry run's made-up files and responses can cause failures that a real attempt would not
            // have. So report a failure only if it is a template error, or if no made-up file or response was
            // used.
            if ending.isTemplateFailure || !seen.hasMadeUpFile && dryRun.count == 0 { return text }
            if !seen.hasMadeUpFile { break }
        }
        return nil
    }
}

/// Records the template failures of one rehearsal, and whether a missing file was replaced.
private final class RehearsalNotes: Sendable {
    /// The environment variables that get a made-up value if they are not set. Without a region and keys, the
    /// SNS integration would fail before it renders the subject.
    private static let madeUpVariables: Set = [
        "AWS_DEFAULT_REGION", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY",
    ]

    private let state = Mutex((failures: [String](), hasMadeUpFile: false))

    var seen: (failures: [String], hasMadeUpFile: Bool) { state.withLock { $0 } }

    func add(_ failure: String) { state.withLock { $0.failures.append(failure) } }

    func observing(_ context: IntegrationContext, missingFilesHold content: String) -> IntegrationContext {
        var copy = context
        copy.reportTemplateFailure = { [self] _, failure in add(failure.description) }
        // Discard log lines, because they would only be about the dry run's made-up responses.
        copy.log = { _ in }
        copy.readFile = { [self] path in
            if case .success(let bytes) = await context.readFile(path) { return .success(bytes) }
            state.withLock { $0.hasMadeUpFile = true }
            return .success(Array(content.utf8))
        }
        copy.machine.variable = {
            context.machine.variable($0) ?? (Self.madeUpVariables.contains($0) ? "made-up" : nil)
        }
        return copy
    }
}

extension FileAccess {
    /// File access for dry runs. An unreadable file is replaced by a placeholder that is accepted as a
    /// certificate or token.
    package var withMadeUpFiles: FileAccess {
        FileAccess(read: { (try? read($0)) ?? Array("-----BEGIN CERTIFICATE-----".utf8) }, glob: glob)
    }
}
