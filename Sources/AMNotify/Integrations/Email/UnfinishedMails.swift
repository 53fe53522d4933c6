internal import AMModel
internal import AMText
internal import Synchronization

/// Tracks emails that have reached only some recipients, so that retries go only to the others. The state is
/// in memory. If it is lost, some recipients get a duplicate.
final class UnfinishedMails: Sendable {
    /// An email is forgotten after this time without an attempt. This cleans up emails that are no longer
    /// retried, for example because the group was muted or a peer sent the email.
    static let maxPause = GoDuration.minutes(10)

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

    /// - Parameter capacity: The maximum total number of alerts and addresses in all tracked emails.
    init(capacity: Int = 200_000) { self.capacity = capacity }

    /// Begins an attempt and returns the progress of earlier attempts.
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
    /// - Returns: False if the progress would exceed the capacity and was not stored.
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

    /// Whether `moment` is within `maxPause` of `now`. It may be after `now` if the clock was set back.
    private static func isRecent(_ moment: Timestamp, at now: Timestamp) -> Bool {
        now < moment + maxPause && moment < now + maxPause
    }
}
