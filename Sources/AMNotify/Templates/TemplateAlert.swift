internal import AMModel
package import AMTemplate
import AMText
internal import Synchronization

/// An alert as templates see it: `template.Alert`.
/// Source: template/template.go Alert.
package final class TemplateAlert: TemplateObject {
    package static let type = TemplateType(
        "template.Alert", .structure,
        fields: [
            TemplateField("Status", json: "status"), TemplateField("Labels", json: "labels"),
            TemplateField("Annotations", json: "annotations"), TemplateField("StartsAt", json: "startsAt"),
            TemplateField("EndsAt", json: "endsAt"), TemplateField("GeneratorURL", json: "generatorURL"),
            TemplateField("Fingerprint", json: "fingerprint"),
            TemplateField("AcknowledgedBy", json: "acknowledgedBy", omitsEmpty: true),
            TemplateField("SilencedBy", json: "silencedBy", omitsEmpty: true),
            TemplateField("SilenceComment", json: "silenceComment", omitsEmpty: true),
            TemplateField("SilencedUntil", json: "silencedUntil", omitsEmpty: true),
        ],
        methods: [
            TemplateMethod("SilenceURL") { receiver, _, _ in
                guard case .object(let alert as TemplateAlert) = receiver else { return .text("") }
                return .text(SilenceLink.url(for: [alert.labels], below: alert.externalURL))
            },
            TemplateMethod("Unconfirmed") { receiver, _, _ in
                guard case .object(let alert as TemplateAlert) = receiver,
                    case .notification(let notified, _) = alert.source
                else { return .bool(false) }
                return .bool(notified.isUnconfirmed)
            },
        ])

    /// Go's `template.Alerts`: the type of `.Alerts`.
    package static let listType = TemplateType(
        "template.Alerts", .list, element: type,
        methods: [
            TemplateMethod("Firing") { receiver, _, _ in selected("firing", of: receiver) },
            TemplateMethod("Resolved") { receiver, _, _ in selected("resolved", of: receiver) },
        ])

    /// `[]template.Alert`: the type of `.Firing` and `.Resolved`.
    private static let plainListType = TemplateType.list(of: type)

    private enum Source: Sendable {
        /// An alert of a notification, and the server's time zone. Values are created when they are used:
        /// most templates use few of them.
        case notification(NotifiedAlert, GoLocation)
        /// An alert that was read from JSON: its field values in the order of `type`'s fields, and its
        /// labels.
        case values([TemplateValue], LabelSet)
    }

    private let source: Source
    private let status: TemplateText
    private let externalURL: String
    /// Caches the decoded alert once a template has read its labels, annotations or generator URL.
    private let decoded = Mutex<NotifiedAlert?>(nil)

    /// - Parameter others: The other values, in the order of the type's fields.
    init(status: TemplateText, _ others: [TemplateValue], labels: LabelSet, externalURL: String) {
        (self.status, self.externalURL) = (status, externalURL)
        source = .values([.text(status)] + others, labels)
    }

    init(_ alert: NotifiedAlert, local: GoLocation, externalURL: String) {
        self.externalURL = externalURL
        status = alert.isResolved ? "resolved" : "firing"
        source = .notification(alert, local)
    }

    package var type: TemplateType { Self.type }

    package func field(_ index: Int) -> TemplateValue {
        switch source {
        case .values(let values, _): values[index]
        case .notification(let alert, let local): field(index, of: alert, local)
        }
    }

    private func field(_ index: Int, of alert: NotifiedAlert, _ local: GoLocation) -> TemplateValue {
        switch index {
        case 0: .text(status)
        case 1: KeyValues.value(texts(of: alert).labels)
        case 2: KeyValues.value(texts(of: alert).annotations)
        case 3: TimeFunctions.value(alert.startsAt, offsetSeconds: Int(alert.startOffset) * 60, local: local)
        case 4:
            TimeFunctions.value(
                alert.endsAt, offsetSeconds: alert.endsAt.isZero ? 0 : Int(alert.endOffset) * 60,
                local: local)
        case 5: .text(texts(of: alert).generatorURL)
        case 6: .text(alert.fingerprint.description)
        case 7: .text(alert.acknowledgedBy)
        case 8: .text(alert.silence?.author ?? "")
        case 9: .text(alert.silence?.comment ?? "")
        default:
            alert.silence.map { TimeFunctions.value($0.endsAt, offsetSeconds: 0, local: local) } ?? .text("")
        }
    }

    private var labels: LabelSet {
        switch source {
        case .values(_, let labels): labels
        case .notification(let alert, _): alert.labels
        }
    }

    private func texts(of alert: NotifiedAlert) -> NotifiedAlert {
        decoded.withLock { known in
            let ready = known ?? alert.forTemplates
            known = ready
            return ready
        }
    }

    private static func selected(_ status: TemplateText, of value: TemplateValue) -> TemplateValue {
        guard case .list(let list) = value else { return .list(TemplateList([], plainListType)) }
        let chosen = list.elements.filter { element in
            guard case .object(let object) = element else { return false }
            return (object as? TemplateAlert)?.status == status
        }
        return .list(TemplateList(chosen, plainListType))
    }
}
