import AMConfig
import AMCore
import AMNotify
import AMText

extension TestSuite {
    /// A user presses an acknowledge button. The press applies to the receiver's latest message with such a
    /// button.
    struct Press: Sendable {
        var location: SourceLocation
        var at: Timestamp
        var receiver: Named
        /// `slack` or `slack[1]`, or nil for any integration of the receiver.
        var integration: Named?
        /// All labels of the message's group, or nil for any group.
        var group: LabelSet?
        /// Who presses. If empty, the receiver's name is used.
        var createdBy: String
    }
}

extension TestSuite.Press {
    private static let keys = ["at", "receiver", "integration", "group", "created_by"]

    static func read(_ node: SourceNode, _ clock: SuiteClock, _ reader: inout SuiteReader) -> Self? {
        guard let keys = reader.keys(node, "a press", Self.keys) else { return nil }
        func named(_ key: String) -> TestSuite.Named? {
            guard let member = keys[key], let text = reader.text(member) else { return nil }
            return TestSuite.Named(text: text, location: member.value.location)
        }
        guard let time = named("at"), let receiver = named("receiver") else {
            reader.addError(node.location, "a press needs at and receiver")
            return nil
        }
        let integration = named("integration")
        let at = reader.read(time.location) { () throws(SuiteClock.InvalidTime) in try clock.time(time.text) }
        guard let at else { return nil }
        return Self(
            location: node.location, at: at, receiver: receiver, integration: integration,
            group: reader.labels(keys["group"]), createdBy: reader.text(keys["created_by"]) ?? "")
    }

    /// The acknowledgement that the press makes.
    /// - Parameter messages: The messages sent so far, oldest first.
    /// - Throws: If the press acknowledges nothing.
    func draft(after messages: [SimulatedMessage], in view: AlertmanagerView) throws(SourceError)
        -> SilenceDraft
    {
        guard let message = messages.last(where: matchesMessage),
            let press = press(of: message, view.settings)
        else {
            throw SourceError(location, "\(receiver.text) has received no such message with a button by then")
        }
        switch press.decide(in: view, at: at) {
        case .submit(let draft): return draft
        case .respond(let result):
            throw SourceError(location, "the press acknowledges nothing: \(result.notice.title)")
        }
    }

    private func matchesMessage(_ message: SimulatedMessage) -> Bool {
        let notification = message.notification
        return message.failure == nil && notification.hasButton
            && notification.receiver.sameBytes(as: receiver.text)
            && integration.map { [message.integration, notification.integration.kind].contains($0.text) }
                != false
            && group.map { $0 == notification.groupLabels } != false
    }

    private func press(of message: SimulatedMessage, _ settings: Settings) -> ButtonPress? {
        let kind = message.notification.integration.kind
        guard let link = AckLink(message.notification, sentAt: message.at), let keys = settings.ackKeys,
            let channel = AckChannel.allCases.first(where: { $0.integration == kind })
        else { return nil }
        return ButtonPress(token: keys.token(for: link), via: channel, by: createdBy)
    }
}
