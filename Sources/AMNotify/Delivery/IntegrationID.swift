package import AMCore

/// Names one integration of one receiver.
package struct IntegrationID: Sendable, Hashable {
    var receiver: String
    var kind: String
    var index: Int

    /// The owner of its requests and mails.
    var name: String { "\(receiver)/\(kind)[\(index)]" }
}

extension IntegrationID {
    package init(_ notification: Notification) {
        let integration = notification.integration
        self.init(receiver: notification.receiver, kind: integration.kind, index: integration.index)
    }
}
