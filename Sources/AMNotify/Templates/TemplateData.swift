import AMConfig
internal import AMModel
package import AMTemplate
import AMText

/// The data of a notification for its templates: `template.Data`.
/// Source: template/template.go Data.
package final class TemplateData: TemplateObject {
    package static let type = TemplateType(
        "template.Data", .structure,
        fields: [
            TemplateField("Receiver", json: "receiver"), TemplateField("Status", json: "status"),
            TemplateField("Alerts", json: "alerts"),
            TemplateField("NotificationReason", json: "notification_reason"),
            TemplateField("GroupLabels", json: "groupLabels"),
            TemplateField("CommonLabels", json: "commonLabels"),
            TemplateField("CommonAnnotations", json: "commonAnnotations"),
            TemplateField("RouteLabels", json: "routeLabels"),
            TemplateField("ExternalURL", json: "externalURL"),
            TemplateField("AckURL", json: "ackURL", omitsEmpty: true),
            // Whether the labels of the route are rendered, or still templates.
            TemplateField("routeLabelsRendered", json: nil),
        ], methods: methods)

    private static let alertsIndex = 2
    private static let commonLabelsIndex = 5
    private static let commonAnnotationsIndex = 6
    private static let routeLabelsIndex = 7

    /// In the order of the type's fields.
    private let fields: [TemplateValue]
    /// Fields that are computed lazily from all alerts, keyed by field index.
    private let common: [Int: LazyValue<TemplateValue>]
    let subject: Subject

    /// - Parameter fields: The values of `type`'s fields in order, without the last one,
    ///   `routeLabelsRendered`.
    init(
        _ fields: [TemplateValue], about subject: Subject, routeLabelsAreRendered: Bool,
        common: [Int: LazyValue<TemplateValue>] = [:]
    ) {
        self.fields = fields + [.bool(routeLabelsAreRendered)]
        self.common = common
        self.subject = subject
    }

    package var type: TemplateType { Self.type }

    package func field(_ index: Int) -> TemplateValue { common[index]?.value ?? fields[index] }

    /// A copy whose `.Summary` is shortened for an SMS.
    func forSMS(hasBareValues: Bool) -> TemplateData {
        var subject = subject
        subject.isSMS = true
        subject.hasBareValues = hasBareValues
        return TemplateData(
            Array(fields.dropLast()), about: subject, routeLabelsAreRendered: true, common: common)
    }

    /// A copy with other `.Alerts`. Its status, common labels and summary still describe the whole group.
    func listing(_ alerts: [NotifiedAlert], localZone: Zone) -> TemplateData {
        var shown: [TemplateValue] = Array(fields.dropLast())
        shown[Self.alertsIndex] = Self.list(alerts, GoLocation.local(localZone), subject.externalURL)
        return TemplateData(shown, about: subject, routeLabelsAreRendered: true, common: common)
    }

    private static func list(_ alerts: [NotifiedAlert], _ local: GoLocation, _ externalURL: String)
        -> TemplateValue
    {
        .list(
            TemplateList(
                alerts.map { .object(TemplateAlert($0, local: local, externalURL: externalURL)) },
                TemplateAlert.listType))
    }

    /// The labels of the route, rendered or not.
    var routeLabels: TemplateMap? {
        if case .map(let map) = fields[Self.routeLabelsIndex] { map } else { nil }
    }
}

extension TemplateData {
    /// What the data are made from.
    struct Sources {
        /// The receiver's name, as it is written in the configuration.
        var receiver: String
        var alerts: [NotifiedAlert]
        var reason: NotifyReason
        var groupLabels: LabelSet
        var routeLabels: LabelSet
        var externalURL: String
        /// The server's time zone.
        var localZone: Zone
        var ackURL = ""
        var stepCause: StepCause?
        var groupingDelay = GoDuration.zero
        var hasAckButton: Bool = false
        /// The alerts for `.Alerts` and the common labels, or nil for all. The status and the summary always cover
        /// `alerts`, so that a message does not say "resolved" while an omitted alert fires.
        var listed: [NotifiedAlert]?
    }

    /// Source: template/template.go Template.Data.
    convenience init(_ sources: Sources, routeLabelsAreRendered: Bool) {
        let alerts = sources.listed ?? sources.alerts
        let isFiring = sources.alerts.contains { !$0.isResolved }
        let local = GoLocation.local(sources.localZone)
        let common = [
            Self.commonLabelsIndex: LazyValue { KeyValues.value(CommonLabels.labels(of: alerts)) },
            Self.commonAnnotationsIndex: LazyValue { KeyValues.value(alerts.commonAnnotationsForTemplates) },
        ]
        let unset = KeyValues.value(LabelSet())
        self.init(
            [
                .text(Regexp.quoteMeta(sources.receiver)), .text(isFiring ? "firing" : "resolved"),
                Self.list(alerts, local, sources.externalURL),
                .text(sources.reason.rawValue), KeyValues.value(sources.groupLabels),
                unset, unset,
                KeyValues.value(sources.routeLabels),
                .text(sources.externalURL), .text(sources.ackURL),
            ],
            about: Subject(
                alerts: sources.alerts, groupLabels: sources.groupLabels, externalURL: sources.externalURL,
                reason: sources.reason, stepCause: sources.stepCause, groupingDelay: sources.groupingDelay,
                hasAckButton: sources.hasAckButton),
            routeLabelsAreRendered: routeLabelsAreRendered, common: common)
    }
}
