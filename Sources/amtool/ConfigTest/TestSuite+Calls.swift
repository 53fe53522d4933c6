import AMConfig
import AMCore
import AMText

extension TestSuite {
    /// The result of the calls and SMS that a receiver gets in a period.
    struct Call: Sendable {
        /// How a call or SMS ends: `key` if the person presses the key that acknowledges, `mailbox` if the
        /// call is picked up without a key press, or else a status that Twilio reports.
        enum Answer: String, Sendable, CaseIterable {
            case key
            case noAnswer = "no-answer"
            case busy, undelivered, failed, canceled, mailbox

            func isPossible(inCall isCall: Bool) -> Bool {
                switch self {
                case .key, .noAnswer, .busy, .mailbox: isCall
                case .undelivered: !isCall
                case .failed, .canceled: true
                }
            }
        }

        var receiver: Named
        var window: SuiteClock.Window
        var answer: Answer
        /// The time from the notification to its result.
        var delay: GoDuration
    }
}

extension TestSuite.Call {
    /// How long Twilio lets a phone ring.
    private static let ringing = GoDuration.minutes(1)
    private static let usualDelay = GoDuration.seconds(20)

    /// Parses an entry of `calls`, and returns one value for each of its receivers.
    static func read(_ node: SourceNode, _ clock: SuiteClock, _ reader: inout SuiteReader) -> [Self] {
        guard let keys = reader.keys(node, "a call", ["receivers", "active", "answer", "after"]),
            let window = reader.active(keys, of: node, clock)
        else { return [] }
        let receivers = reader.names(keys["receivers"])
        if receivers.isEmpty { reader.addError(node.location, "a call needs receivers") }
        guard let answer = reader.text(keys["answer"]).flatMap(Answer.init) else {
            let choices = Answer.allCases.map(\.rawValue).joined(separator: ", ")
            reader.addError(
                keys["answer"]?.value.location ?? node.location, "answer must be one of: \(choices)")
            return []
        }
        var delay = answer == .noAnswer ? ringing : usualDelay
        if let member = keys["after"], let text = reader.text(member) {
            if let given = SuiteClock.duration(text), given >= .seconds(1), given <= .minutes(2) {
                delay = given
            } else {
                reader.addError(member.value.location, "\(Quote.quote(text)) is not a duration from 1s to 2m")
            }
        }
        return receivers.map { Self(receiver: $0, window: window, answer: answer, delay: delay) }
    }

    /// Returns an error if the receiver's configuration makes this result impossible, or nil.
    func fault(at configured: Receiver) -> SourceError? {
        let entries = configured.integrations.filter { $0.kind == AckChannel.call.integration }
        if entries.isEmpty { return SourceError(receiver.location, "\(receiver.text) has no twilio_configs") }
        guard answer == .key, entries.allSatisfy({ $0.ackDuration == nil }) else { return nil }
        return SourceError(receiver.location, "no call to \(receiver.text) has ack_button: true")
    }
}
