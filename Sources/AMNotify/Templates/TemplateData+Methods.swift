internal import AMModel
internal import AMTemplate
internal import AMText

/// AMServer's additions to the template data. As methods, they do not appear in JSON and cost nothing unless
/// used.
extension TemplateData {
    /// The values from which `.Summary`, `.SilenceURL` and the other methods are computed.
    struct Subject: Sendable {
        var alerts: [NotifiedAlert]
        var groupLabels: LabelSet
        var externalURL: String
        var reason = NotifyReason.unknown
        var stepCause: StepCause?
        var groupingDelay = GoDuration.zero
        var hasAckButton: Bool = false
        /// Whether `.Summary` is shortened for an SMS.
        var isSMS = false
        /// Whether an SMS has room for the values of the labels that do not fit with their names.
        var hasBareValues = true
    }

    static let methods = [
        method("Summary") { $0.summary(isSpoken: false, at: $1) },
        method("SpokenSummary") { $0.summary(isSpoken: true, at: $1) },
        method("SilenceURL") { subject, _ in subject.silenceURL },
        method("Escalation") { subject, _ in subject.stepCause?.sentence ?? "" },
        method("FiringFor") { $0.firingFor(at: $1) },
        method("AlertNames") { subject, _ in AlertNames.text(of: subject.alerts) },
        TemplateMethod("HasAckButton") { receiver, _, _ in
            switch receiver {
            case .object(let data as TemplateData), .pointer(let data as TemplateData):
                .bool(data.subject.hasAckButton)
            default: .bool(false)
            }
        },
    ]

    private static func method(_ name: String, _ text: @escaping @Sendable (Subject, Timestamp) -> String)
        -> TemplateMethod
    {
        TemplateMethod(name) { receiver, _, context in
            switch receiver {
            case .object(let data as TemplateData), .pointer(let data as TemplateData):
                .text(text(data.subject, context.now))
            default: .text("")
            }
        }
    }
}

extension TemplateData.Subject {
    fileprivate func summary(isSpoken: Bool, at now: Timestamp) -> String {
        let age = AlertAge(at: now, reason: reason, groupingDelay: groupingDelay)
        return TelephoneText(
            alerts, groupLabels: groupLabels.withoutBorrowed, reason: reason, isSpoken: isSpoken,
            isSMS: isSMS, hasBareValues: hasBareValues, age: age
        ).text
    }

    /// How long the newest unacknowledged firing alert has been firing, such as `3 hours`. Empty if that
    /// alert has only just started.
    fileprivate func firingFor(at now: Timestamp) -> String {
        let latest = alerts.lazy.filter { $0.state == .firing }.max { $0.startsAt < $1.startsAt }
        return latest.flatMap(AlertAge(at: now, reason: reason, groupingDelay: groupingDelay).text) ?? ""
    }

    /// The link to silence the firing alerts, or all if none fires.
    fileprivate var silenceURL: String {
        let firing = alerts.filter { !$0.isResolved }
        return SilenceLink.url(for: (firing.isEmpty ? alerts : firing).map(\.labels), below: externalURL)
    }
}
