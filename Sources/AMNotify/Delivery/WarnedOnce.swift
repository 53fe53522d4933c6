import Synchronization

/// Deduplicates an integration's warnings. It lives as long as its configuration, so a reload warns again.
final class WarnedOnce: Sendable {
    private let subjects = Mutex<Set<String>>([])

    /// Whether this is the first warning about a subject.
    /// - Parameter subject: A configuration key, so that the number of subjects is bounded.
    func isFirst(_ subject: String) -> Bool { subjects.withLock { $0.insert(subject).inserted } }
}
