internal import AMMessages
package import AMModel
package import AMText

/// The delivery status of a call or message that a service has accepted.
package enum MessageStatus: Sendable, Equatable {
    /// Delivery is in progress. The value is the service's status string.
    case pending(String)
    /// Delivery has succeeded. The value is the service's status string.
    case ended(String)
    /// Delivery has failed. The value is the reason.
    case failed(String)
    /// Nobody picked up the call. The value is the service's status string.
    case unanswered(String)
    /// The status request got no usable response. The value is the reason.
    case unknown(String)
}

/// A request for the delivery status of one call or message.
package struct StatusRequest: Sendable {
    var request: OutgoingRequest
    var read: @Sendable (IncomingResponse) -> MessageStatus
    /// Redacts the secrets that the attempt used, in the error message of a status.
    var hide: @Sendable (String) -> String = { $0 }

    /// The maximum length of an error message, in Unicode scalars.
    private static let maxTextLength = 500

    package func ask(over context: IntegrationContext) async -> MessageStatus {
        func shown(_ text: String) -> String { Truncate.runes(hide(text), Self.maxTextLength).text }
        switch await context.http(request).map(read) {
        case .success(.failed(let text)): return .failed(shown(text))
        case .success(.unknown(let text)): return .unknown(shown(text))
        case .success(let status): return status
        case .failure(let failure): return .unknown(shown(failure.delivery(ownLimit: nil).text))
        }
    }
}

/// The schedule for polling the status of a call or message.
///
/// Polling starts after the attempt has succeeded, and is not part of it. The other nodes of a cluster wait
/// only briefly for that success. If the attempt lasted while the phone rings, they would call too.
package struct StatusInquiry: Sendable {
    /// The polling interval, which is also the timeout of each request.
    package static let interval = GoDuration.seconds(5)
    /// The maximum duration of polling. Twilio lets a phone ring for one minute.
    package static let maxDuration = GoDuration.minutes(2)

    /// When to poll next, or nil if polling has finished.
    package private(set) var nextAt: SteadyTime?
    /// The last known status, or else the reason why there is none.
    package private(set) var status = MessageStatus.unknown("timed out before the first status request")
    private let end: SteadyTime

    /// - Parameter acceptedAt: When the service accepted the message.
    package init(acceptedAt: SteadyTime, for limit: GoDuration = maxDuration) {
        end = acceptedAt + limit
        nextAt = Self.interval <= limit ? acceptedAt + Self.interval : nil
    }

    /// Twilio's status strings. `unsent` means that Twilio has not sent the message yet. `taken` means that
    /// somebody picked up the call.
    private static let statuses = (
        unsent: ["accepted", "scheduled", "queued", "sending"], taken: "in-progress"
    )

    /// The outcome after polling has finished, or nil if it is unknown.
    package var result: FinalResult? {
        switch status {
        case .ended, .pending(Self.statuses.taken): .arrived
        case .failed(let text): .failed(text)
        case .unanswered(let name): .unanswered(name)
        case .pending(let name) where Self.statuses.unsent.contains(name):
            .failed("still \(name) after \(Self.maxDuration.prometheusText)")
        case .pending, .unknown: nil
        }
    }

    package mutating func take(_ reported: MessageStatus, at now: SteadyTime) {
        guard let askedAt = nextAt else { return }
        let next = max(askedAt + Self.interval, now)
        nextAt = next <= end ? next : nil
        switch (reported, status) {
        case (.ended, _), (.failed, _), (.unanswered, _): (status, nextAt) = (reported, nil)
        case (.pending, _), (.unknown, .unknown): status = reported
        case (.unknown, _): break
        }
    }
}
