internal import AMText

/// One valid alert of a request.
package struct PostedAlert: Sendable {
    package var fingerprint: Fingerprint
    package var times: AlertTimes
    /// The range of its body in `AlertBatch.bytes`.
    package var bodyStart: Int
    package var bodyEnd: Int
    /// Where its details (annotations and generator URL) begin, as an offset from `bodyStart`.
    package var detailsOffset: Int
    package init(
        fingerprint: Fingerprint, times: AlertTimes, bodyStart: Int, bodyEnd: Int, detailsOffset: Int
    ) {
        self.fingerprint = fingerprint
        self.times = times
        self.bodyStart = bodyStart
        self.bodyEnd = bodyEnd
        self.detailsOffset = detailsOffset
    }

    /// Whether the sender is expected to post the alert again, as Prometheus does. This is assumed if the
    /// sender has set an `endsAt` that is at most an hour ahead.
    var willBeRepeated: Bool { !times.isTimeout && times.endsAt <= times.updatedAt + .hours(1) }
}

/// The alerts of one request, ready for the engine: parsed, defaulted, validated, sorted and fingerprinted on
/// the thread that read them.
package struct AlertBatch: Sendable {
    /// The encoded labels, annotations and generator URLs of all alerts, one `AlertBody` after another.
    package var bytes: [UInt8]
    /// In the order of the request, invalid ones left out.
    package var alerts: [PostedAlert]
    /// Error messages for the invalid alerts, in the order of the request.
    package var errors: [String]
    /// Positions of the invalid alerts in the request, from 0.
    package var errorPositions: [Int] = []
    /// How many alerts of the request, invalid ones included, end after the time of the request (`firing`),
    /// and how many do not (`resolved`).
    package var firing: Int
    package var resolved: Int
    /// Whether more alerts of the same request follow. A large request is split into pieces, and only the
    /// last piece updates the counters and gets the reply.
    package private(set) var isContinued = false
    /// Whether the sender is expected to repeat all alerts of the earlier pieces. Only the last piece sets
    /// this, because it gets the reply, so its `willBeRepeated` must cover the whole request.
    private var repeatsEarlierPieces = true
    /// Warnings for the log about alerts that were accepted without some part, such as a label without a
    /// name.
    package var log: [LogLine] = []
    /// Whether the server has made the alerts itself. No limit drops them.
    var isOwn = false
    /// The content of the request if it went to an inbound webhook, and otherwise nil. Its `events` are the
    /// failures and recoveries that the service has reported, one for each element of `alerts`.
    var inbound: InboundPost?
    /// The span of the request, if it is traced.
    package var trace: TraceContext?

    package init(
        bytes: [UInt8] = [], alerts: [PostedAlert] = [], rejections: [String] = [], firing: Int = 0,
        resolved: Int = 0
    ) {
        self.bytes = bytes
        self.alerts = alerts
        self.errors = rejections
        self.firing = firing
        self.resolved = resolved
    }

    /// Returns a range of the alerts as a batch that shares `bytes`. Only the last piece carries the errors
    /// for the reply.
    package func piece(_ range: Range<Int>) -> AlertBatch {
        var piece = self
        if range != alerts.indices {
            piece.alerts = Array(alerts[range])
            if let inbound { piece.inbound?.events = Array(inbound.events[range]) }
        }
        guard range.upperBound < alerts.count else {
            piece.repeatsEarlierPieces = willBeRepeated
            return piece
        }
        piece.errors = []
        piece.isContinued = true
        return piece
    }

    /// Whether the sender will post all of these alerts again.
    var willBeRepeated: Bool { !isOwn && repeatsEarlierPieces && alerts.allSatisfy { $0.willBeRepeated } }

    mutating func addError(_ text: String, position: Int) {
        errors.append(text)
        errorPositions.append(position)
    }

    /// Estimates whether the new alerts of this batch use more than half of `bytes`, which holds the whole
    /// request even if the batch is only a piece of it.
    /// - Parameter known: How many alerts of the batch are already stored.
    func isMostlyNew(knowing known: Int) -> Bool {
        guard let first = alerts.first, let last = alerts.last else { return false }
        return 2 * (last.bodyEnd - first.bodyStart) * (alerts.count - known) > bytes.count * alerts.count
    }

    /// The body of one alert; shares the bytes.
    package func body(of alert: PostedAlert) -> AlertBody {
        AlertBody(bytes: bytes[alert.bodyStart..<alert.bodyEnd], detailsOffset: alert.detailsOffset)
    }
}
