package import AMModel
package import AMText
internal import Synchronization

// A shadow renders each notification as for sending, on a machine that may lack the secrets of the receivers.
extension LoadedConfiguration {
    /// What a missing file holds. A number passes for a token, a topic and a chat; an address needs the second one.
    private static let madeUpContents = ["1", "https://made-up.invalid/"]

    /// Renders a notification in a dry run.
    /// Returns: why it would fail, or would not be sent as its templates say; nil: it would.
    package func rehearse(_ notification: Notification, in context: IntegrationContext) async -> String? {
        for content in Self.madeUpContents {
            let (dryRun, notes) = (DryRun(hiding: []), RehearsalNotes())
            let recording = dryRun.recordingContext(in: notes.observing(context, missingFilesHold: content))
            let ending = await deliver(notification, in: recording) { notes.add("route label \($0): \($1)") }
            let seen = notes.seen
            if let failure = seen.failures.first { return dryRun.redacted(failure) }
            guard case .failed(let text, _, _) = ending.result else { return nil }
            // What is made up, the answers too, may not be what an integration expects.
            if text.contains("template") || !seen.hasMadeUpFile && dryRun.count == 0 { return text }
            if !seen.hasMadeUpFile { break }
        }
        return nil
    }
}

/// What happens during one rehearsal.
private final class RehearsalNotes: Sendable {
    /// Amazon SNS looks for a region and keys before it renders the subject.
    private static let madeUpVariables: Set = [
        "AWS_DEFAULT_REGION", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY",
    ]

    private let state = Mutex((failures: [String](), hasMadeUpFile: false))

    var seen: (failures: [String], hasMadeUpFile: Bool) { state.withLock { $0 } }

    func add(_ failure: String) { state.withLock { $0.failures.append(failure) } }

    func observing(_ context: IntegrationContext, missingFilesHold content: String) -> IntegrationContext {
        var copy = context
        copy.noteTemplateFailure = { [self] _, failure in add(failure.description) }
        // Its lines would be about the made-up answers.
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
    /// For creating integrations that only rehearse: a file that cannot be read passes for a certificate or a token.
    package var withMadeUpFiles: FileAccess {
        FileAccess(read: { (try? read($0)) ?? Array("-----BEGIN CERTIFICATE-----".utf8) }, glob: glob)
    }
}
