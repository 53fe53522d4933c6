import AMCore
import AMNotify
import AMText

/// A notification from a simulation, with the requests that a server would have sent.
struct SimulatedMessage: Sendable {
    var at: Timestamp
    var notification: Notification
    /// The recorded requests.
    var dryRun: DryRun
    /// Why the notification could not be sent, or nil if it was sent.
    var failure: String?
    /// Template errors that did not prevent the notification.
    var templateErrors: [String]

    /// The integration's name, such as `slack[0]`.
    var integration: String { "\(notification.integration.kind)[\(notification.integration.index)]" }

    var firing: [NotifiedAlert] { notification.alerts.filter { !$0.isResolved } }
    var resolved: [NotifiedAlert] { notification.alerts.filter(\.isResolved) }

    /// Whether both come from the same flush.
    func isSibling(of other: SimulatedMessage) -> Bool {
        at == other.at && notification.receiver.sameBytes(as: other.notification.receiver)
            && notification.groupKey.sameBytes(as: other.notification.groupKey)
    }
}

/// The rendered fields of a message, by path.
struct MessageTexts {
    private let fields: [DryRunMessage.Field]
    private let dryRun: DryRun

    init(_ dryRun: DryRun) {
        fields = dryRun.messages.flatMap(\.fields)
        self.dryRun = dryRun
    }

    /// Hides the message's secrets in another text.
    func redacted(_ text: String) -> String { dryRun.redacted(text) }

    /// The result of a search by path.
    enum TextMatch: Equatable {
        case none
        /// One field for each request with this path.
        case texts([DryRunMessage.Field])
        /// The searched path is a suffix of all these paths.
        case ambiguous([String])
    }

    /// The fields that users read. A field that is wholly a secret, such as the topic of ntfy, only addresses
    /// the message.
    var contents: [DryRunMessage.Field] { fields.filter { $0.isContent && !$0.isSecret } }

    /// The paths of the fields that users read, in order and without duplicates.
    var paths: [String] {
        Self.unique(fields.filter(\.isContent))
    }

    private static func unique(_ fields: [DryRunMessage.Field]) -> [String] {
        var seen: Set<String> = []
        return fields.map(\.path).filter { seen.insert($0).inserted }
    }

    /// Returns the field with this path, or else the only field whose path ends with it.
    func text(at path: String) -> TextMatch {
        let wanted = Self.steps(path)
        let exact = fields.filter { Self.steps($0.path) == wanted }
        if !exact.isEmpty { return .texts(exact) }
        let ending = fields.filter { field in
            let steps = Self.steps(field.path)
            return steps.count > wanted.count && Array(steps.suffix(wanted.count)) == wanted
        }
        let paths = Self.unique(ending)
        switch paths.count {
        case 0: return .none
        case 1: return .texts(ending)
        default: return .ambiguous(paths)
        }
    }

    /// The parts of a path: `attachments[0].title` equals `attachments.0.title`.
    private static func steps(_ path: String) -> [Substring] {
        path.split { $0 == "." || $0 == "[" || $0 == "]" }
    }
}
