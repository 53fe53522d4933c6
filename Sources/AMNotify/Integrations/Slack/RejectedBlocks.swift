internal import AMModel
internal import Synchronization

/// The latest notifications whose blocks Slack has rejected. Their retries send only the ordinary message.
/// Otherwise the blocks could use up Slack's rate limit at each attempt, just before that message.
final class RejectedBlocks: Sendable {
    /// A notification that has been forgotten tries its blocks again.
    private static let capacity = 256

    /// The oldest comes first.
    private let ids = Mutex<[String]>([])

    func contains(_ notification: Notification) -> Bool {
        let known = ids.withLock { $0 }
        return !known.isEmpty && known.contains(notification.uuid)
    }

    func insert(_ notification: Notification) {
        let id = notification.uuid
        ids.withLock { $0 = Array($0.suffix(Self.capacity - 1)) + [id] }
    }
}
