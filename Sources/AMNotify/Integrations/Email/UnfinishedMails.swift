internal import AMModel
internal import AMText
internal import Synchronization

/// The mails that some recipients have and others wait for, so that retries go only to the latter. It is in
/// memory: whatever it forgets, some recipients get twice.
final class UnfinishedMails: Sendable {
    /// A mail is forgotten after this time without an attempt: its group is muted, or a peer has sent it.
    static let longestPause = GoDuration.minutes(10)

    private struct Key: Hashable {
        var integration: IntegrationID
        var group: String

        init(_ notification: Notification) {
            (integration, group) = (IntegrationID(notification), notification.groupKey)
        }
    }

    private struct State {
        var mails: [Key: MailProgress] = [:]
        var size = 0
        var sweptAt = Timestamp.zero

        mutating func set(_ progress: MailProgress?, for key: Key) {
            size += (progress?.size ?? 0) - (mails[key]?.size ?? 0)
            mails[key] = progress
        }
    }

    private let state = Mutex(State())
    private let capacity: Int

    /// - Parameter capacity: The most alerts and addresses of all mails together.
    init(capacity: Int = 200_000) { self.capacity = capacity }

    /// Begins an attempt: what earlier ones achieved.
    func resume(_ notification: Notification, at now: Timestamp) -> MailProgress {
        let key = Key(notification)
        let known: MailProgress? = state.withLock { state in
            if !Self.isRecent(state.sweptAt, at: now) {
                state.mails = state.mails.filter { Self.isRecent($0.value.lastAttempt, at: now) }
                state.size = state.mails.values.reduce(0) { $0 + $1.size }
                state.sweptAt = now
            }
            guard var progress = state.mails[key], Self.isRecent(progress.lastAttempt, at: now) else {
                return nil
            }
            progress.resume(notification, at: now)
            state.set(progress, for: key)
            return progress
        }
        return known ?? MailProgress(notification, at: now)
    }

    /// Keeps the progress for the next attempt.
    /// Returns: false if there is no room for it.
    func keep(_ progress: MailProgress, of notification: Notification) -> Bool {
        let key = Key(notification)
        return state.withLock { state in
            state.set(nil, for: key)
            guard state.size + progress.size <= capacity else { return false }
            state.set(progress, for: key)
            return true
        }
    }

    func forget(_ notification: Notification) {
        state.withLock { $0.set(nil, for: Key(notification)) }
    }

    /// The clock may have been set back, too.
    private static func isRecent(_ moment: Timestamp, at now: Timestamp) -> Bool {
        now < moment + longestPause && moment < now + longestPause
    }
}
