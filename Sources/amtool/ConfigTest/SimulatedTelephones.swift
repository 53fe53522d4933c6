import AMConfig
import AMCore
import AMNotify
import AMText

/// The calls and SMS of a simulation that are in flight. They end as the test's `calls` specify. Without a
/// matching entry, they succeed when the server first polls their status.
struct SimulatedTelephones {
    struct Ending {
        fileprivate let sent: SimulatedMessage
        fileprivate let call: TestSuite.Call?

        private var delay: GoDuration { call?.delay ?? StatusInquiry.interval }
        fileprivate var at: Timestamp { sent.at + delay }

        var status: FinalStatus {
            var notification = sent.notification
            switch call?.answer {
            case .noAnswer?, .busy?:
                return FinalStatus(of: notification, .unanswered(call?.answer.rawValue ?? ""), after: delay)
            case .mailbox?: break
            // A person has picked up the call.
            case .key?, nil: notification.integration.ackDuration = nil
            case let failure?: return FinalStatus(of: notification, .failed(failure.rawValue), after: delay)
            }
            return FinalStatus(of: notification, .arrived, after: delay)
        }

        /// The acknowledgement that the key press makes, with its location in the suite. Nil if no key is
        /// pressed or the press has no effect.
        func acknowledgement(in engine: Alertmanager) -> (SourceLocation, SilenceDraft)? {
            guard let call, call.answer == .key, sent.notification.hasButton,
                let link = AckLink(sent.notification, sentAt: sent.at),
                let token = engine.settings.ackKeys?.token(for: link),
                case .submit(let draft) = ButtonPress(token: token, via: .call).decide(
                    in: engine.view(), at: at)
            else { return nil }
            return (call.receiver.location, draft)
        }
    }

    private let calls: [TestSuite.Call]
    /// Sorted by time.
    private var endings: [Ending] = []

    init(_ calls: [TestSuite.Call]) { self.calls = calls }

    var next: Timestamp? { endings.first?.at }

    /// Registers a notification that Twilio has accepted. The first matching entry of `calls` decides its
    /// result.
    mutating func ring(_ sent: SimulatedMessage) {
        let call = calls.first { call in
            call.receiver.text == sent.notification.receiver && call.window.isActive(at: sent.at)
                && call.answer.isPossible(inCall: MessageTexts(sent.dryRun).text(at: "Twiml") != .none)
        }
        let ending = Ending(sent: sent, call: call)
        endings.insert(ending, at: endings.lastIndex { $0.at <= ending.at }.map { $0 + 1 } ?? 0)
    }

    mutating func take(until now: Timestamp) -> [Ending] {
        let due = Array(endings.prefix { $0.at <= now })
        endings.removeFirst(due.count)
        return due
    }
}
