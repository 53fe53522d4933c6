package import AMText

/// The details of a silence, for the notification that reports it (`notify_silenced`).
package final class NotifiedSilence: Sendable {
    package let author: String
    package let comment: String
    package let startsAt: Timestamp
    package let endsAt: Timestamp

    package init(author: String, comment: String, startsAt: Timestamp, endsAt: Timestamp) {
        (self.author, self.comment, self.startsAt, self.endsAt) = (author, comment, startsAt, endsAt)
    }
}
