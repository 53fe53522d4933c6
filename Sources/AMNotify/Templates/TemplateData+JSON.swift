internal import AMModel
import AMTemplate
package import AMText

extension TemplateData {
    /// Reads the JSON that a webhook gets. A missing member has Go's zero value; unknown members are ignored.
    /// - Parameter localZone: The zone to which `.Local` converts a time.
    /// - Throws: `TextFailure` with Go's error message for a member of the wrong type.
    package convenience init(json: JSONValue, localZone: Zone = .utc) throws(TextFailure) {
        let local = GoLocation.local(localZone)
        let members = JSONMembers(json, of: "Data")
        var alerts: [TemplateValue] = []
        let listed = try members.list("alerts", of: "Alerts")
        let externalURL = json["externalURL"]?.string ?? ""
        for alert in listed ?? [] {
            alerts.append(.object(try TemplateAlert(json: alert, externalURL: externalURL, local: local)))
        }
        let subject = Subject(
            alerts: (listed ?? []).map(NotifiedAlert.init(json:)),
            groupLabels: LabelSet(json: json["groupLabels"]),
            externalURL: externalURL,
            reason: json["notification_reason"]?.string.flatMap(NotifyReason.init) ?? .unknown)
        self.init(
            [
                try members.text("receiver"), try members.text("status"),
                .list(TemplateList(alerts, TemplateAlert.listType, isNil: listed == nil)),
                try members.text("notification_reason"), try members.labels("groupLabels"),
                try members.labels("commonLabels"),
                try members.annotations("commonAnnotations", of: subject.alerts),
                try members.labels("routeLabels"), try members.text("externalURL"),
                try members.text("ackURL"),
            ], about: subject, routeLabelsAreRendered: false)
    }
}

extension TemplateAlert {
    fileprivate convenience init(json: JSONValue, externalURL: String, local: GoLocation) throws(TextFailure)
    {
        let members = JSONMembers(json, of: "Alert")
        guard case .string(let status, _) = try members.text("status") else {
            throw TextFailure("json: an alert has no status")
        }
        self.init(
            status: status,
            [
                try members.labels("labels"),
                try members.annotations("annotations", of: [NotifiedAlert(json: json)]),
                try members.moment("startsAt", local: local),
                try members.moment("endsAt", local: local), try members.text("generatorURL"),
                try members.text("fingerprint"), try members.text("acknowledgedBy"),
                try members.text("silencedBy"), try members.text("silenceComment"),
                json["silencedUntil"] == nil ? .text("") : try members.moment("silencedUntil", local: local),
            ], labels: LabelSet(json: json["labels"]), externalURL: externalURL)
    }
}

extension NotifiedAlert {
    /// Reads the fields of an alert that `.Summary` and the other methods need. `TemplateAlert` validates
    /// the JSON.
    fileprivate init(json: JSONValue) {
        func time(_ key: String) -> Timestamp? { json[key]?.string.flatMap { Timestamp(rfc3339: $0) } }
        let (labels, start) = (LabelSet(json: json["labels"]), time("startsAt") ?? .zero)
        self.init(
            fingerprint: Fingerprint(of: labels), labels: labels,
            annotations: LabelSet(json: json["annotations"]),
            generatorURL: "", times: AlertTimes(startsAt: start, endsAt: .zero, updatedAt: start),
            isResolved: json["status"]?.string == "resolved")
        acknowledgedBy = json["acknowledgedBy"]?.string ?? ""
        silence = time("silencedUntil").map {
            NotifiedSilence(author: "", comment: "", startsAt: start, endsAt: $0)
        }
    }
}

extension LabelSet {
    fileprivate init(json: JSONValue?) {
        self.init((json?.object ?? []).map { Label($0.0, $0.1.string ?? "") })
    }
}

/// Reads the members of an object, with Go's errors.
private struct JSONMembers {
    private let object: JSONValue
    private let type: String

    init(_ object: JSONValue, of type: String) {
        self.object = object
        self.type = type
    }

    func text(_ key: String) throws(TextFailure) -> TemplateValue {
        guard let value = member(key) else { return .text("") }
        guard let text = value.string else { throw typeMismatch(value, key, "string") }
        return .text(text)
    }

    func list(_ key: String, of listType: String) throws(TextFailure) -> [JSONValue]? {
        guard let value = member(key) else { return nil }
        guard let list = value.array else { throw typeMismatch(value, key, "template." + listType) }
        return list
    }

    func labels(_ key: String) throws(TextFailure) -> TemplateValue {
        guard let value = member(key) else { return KeyValues.type.zero }
        guard let members = value.object else { throw typeMismatch(value, key, "template.KV") }
        var labels: [Label] = []
        for (name, value) in members {
            guard let text = value.isNull ? "" : value.string else {
                throw typeMismatch(value, key, "string")
            }
            labels.append(Label(name, text))
        }
        return KeyValues.value(LabelSet(labels))
    }

    /// The annotations that `alerts` share. Those of a manual page differ between a webhook's body and templates.
    func annotations(_ key: String, of alerts: [NotifiedAlert]) throws(TextFailure) -> TemplateValue {
        let written = try labels(key)
        return alerts.first?.labels.isManualPage == true
            ? KeyValues.value(alerts.commonAnnotationsForTemplates) : written
    }

    func moment(_ key: String, local: GoLocation) throws(TextFailure) -> TemplateValue {
        guard let value = member(key) else { return .time(GoTime(.zero, local: local)) }
        guard let text = value.string else {
            throw TextFailure("Time.UnmarshalJSON: input is not a JSON string")
        }
        do throws(TimeError) {
            return .time(GoTime(try GoTimeLayout("2006-01-02T15:04:05Z07:00").parse(text), local: local))
        } catch {
            throw TextFailure(error.text)
        }
    }

    private func member(_ key: String) -> JSONValue? {
        guard let value = object[key], !value.isNull else { return nil }
        return value
    }

    /// Source: Go encoding/json UnmarshalTypeError.
    private func typeMismatch(_ value: JSONValue, _ key: String, _ wanted: String) -> TextFailure {
        let kind =
            switch value {
            case .null: "null"
            case .bool: "bool"
            case .number: "number"
            case .string: "string"
            case .array: "array"
            case .object: "object"
            }
        return TextFailure(
            "json: cannot unmarshal \(kind) into Go struct field \(type).\(key) of type \(wanted)")
    }
}
