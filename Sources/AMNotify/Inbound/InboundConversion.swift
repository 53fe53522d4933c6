internal import AMModel
internal import AMTemplate
internal import AMText

/// Converts one request to an inbound webhook into alerts. All templates that are rendered for the request
/// share one set of `InboundLimits`.
///
/// The service will not retry, so a body is rejected only if it is empty, is corrupt gzip or exceeds a limit.
/// A body that cannot be parsed or does not match the templates becomes a firing alert, with a warning.
struct InboundConversion {
    private let webhook: InboundWebhook
    private let context: RenderContext
    /// The body, or the query if there is none.
    private let sent: [UInt8]
    /// Why the body cannot be parsed, or nil if it can.
    let syntaxError: String?
    private var bytesLeft = InboundLimits.alertBytes
    private var failures = 0
    private var warnedKeys: Set<String> = []
    private var post: InboundPost

    init(_ packed: [UInt8], query: String, for webhook: InboundWebhook, at now: Timestamp)
        throws(InboundFault)
    {
        let (reader, body) = (BodyReader(), try BodyReader.unpacked(packed))
        self.webhook = webhook
        sent = body.isEmpty ? Array(query.utf8) : body
        post = InboundPost(webhook: webhook.name)
        let parsed = try reader.value(ofBody: body, query: query)
        syntaxError = parsed.syntaxError
        context = RenderContext(
            data: parsed.value, now: now, limits: InboundLimits.rendering,
            attachment: reader, isMissingEmpty: true)
    }

    mutating func run() throws(InboundFault) -> InboundPost {
        if let syntaxError {
            // The body cannot be parsed, so it becomes an alert that quotes it. Render the labels anyway, so
            // that the alert can be routed. Labels that need a field of the body may be missing.
            let labels = try pairs(webhook.labels, context.data).filter { !$0.value.isEmpty }
            try addUnknown(sent, labels: LabelSet(labels))
            post.warnings = [
                InboundFault("\(syntaxError), so the raw body becomes an alert: \(UnknownBody(sent).quoted)")
                    .text
            ]
            return post
        }
        if let path = webhook.listPath { try addList(at: path) } else { try add(context.data) }
        listFiringAlerts()
        return post
    }

    private mutating func addList(at path: [String]) throws(InboundFault) {
        let name = path.isEmpty ? "the body" : path.joined(separator: ".")
        let value = path.reduce(context.data) { $0.member($1) ?? .text("") }
        guard case .list(let list) = value, !value.isEmpty else {
            if case .list = value {} else { warn("for_each", "\(name) is missing or is not a list") }
            let isNamed = path.first.map { context.data.member($0) != nil } ?? true
            return try addWithoutElements(isEmptyList: value.isEmpty && isNamed, isMissing: value.isEmpty)
        }
        guard list.elements.count <= InboundLimits.alerts else {
            throw InboundFault("for_each: \(name) has more than \(InboundLimits.alerts) elements")
        }
        for (index, element) in list.elements.enumerated() {
            do throws(InboundFault) {
                try add(element)
            } catch {
                throw InboundFault("element \(index + 1) of \(list.elements.count): \(error.text)")
            }
        }
    }

    /// Handles a request whose `for_each` list is missing, empty or not a list. Some services list only what
    /// is failing, so their recovery message has no elements. The templates are therefore rendered once
    /// without an element, to see whether the request resolves an alert.
    private mutating func addWithoutElements(isEmptyList: Bool, isMissing: Bool) throws(InboundFault) {
        // Discard the warnings of this rendering, because templates that need an element are expected to
        // fail.
        let warnings = post.warnings
        let (event, shape) = try event(of: .text(""))
        post.warnings = warnings
        if isMissing, shape == .known, event.isRecovery, context.fields.found > 0 {
            post.events.append(event)
        } else if !isEmptyList, !isMissing || context.fields.found == 0, !Self.isBlank(sent) {
            try addUnknown(sent, labels: event.alert.labels)
        }
    }

    private static func isBlank(_ body: [UInt8]) -> Bool {
        body.lazy.filter { !FormFields.isWhiteSpace($0) }.elementsEqual("{}".utf8)
    }

    private mutating func add(_ dot: TemplateValue) throws(InboundFault) {
        var (event, shape) = try event(of: dot)
        if shape == .known { return post.events.append(event) }
        let bytes = webhook.listPath == nil ? sent : GoFormat.sprint([dot], limit: UnknownBody.maxBytes).bytes
        if shape == .unknown { return try addUnknown(bytes, labels: event.alert.labels) }
        let body = UnknownBody(bytes)
        try charge(body.start.utf8.count, for: "labels")
        warn("labels", "no template found a field in \(body.quoted)")
        if !event.isRecovery, event.alert.annotations["description"]?.isEmpty != false {
            event.alert.annotations = LabelSet(
                event.alert.annotations.labels + [Label("description", body.start)])
        }
        post.events.append(event)
    }

    private mutating func addUnknown(_ bytes: [UInt8], labels: LabelSet) throws(InboundFault) {
        let body = UnknownBody(bytes)
        try charge(body.start.utf8.count, for: "labels")
        warn("labels", "they do not match this body, so the raw body becomes an alert: \(body.quoted)")
        var alert = body.alert(labels: labels, webhook: webhook.name)
        (alert.startsAt, alert.endsAt) = (context.now, context.now + webhook.noticeDuration)
        post.events.append(InboundEvent(alert))
    }

    /// How well the templates fit a body.
    private enum Shape {
        case known
        /// The label templates found none of the fields that they read, but other templates found some. The
        /// alert is still created, with a warning, because the missing fields may be optional.
        case doubtful
        case unknown
    }

    /// Renders one event. Its alert starts now. If the alert is already firing, the engine keeps the earlier
    /// start.
    private mutating func event(of dot: TemplateValue) throws(InboundFault) -> (InboundEvent, Shape) {
        (context.fields, failures) = ((0, 0), 0)
        let all = try pairs(webhook.labels, dot)
        let labels = LabelSet(all.filter { !$0.value.isEmpty })
        let (ofLabels, areSound) = (context.fields, failures == 0 && !labels.isEmpty)
        let isResolved = try trimmed(webhook.resolved, dot) == "true"
        let isEndRead = context.fields.found > ofLabels.found
        let lasts = try trimmed(webhook.notice, dot) == "true" ? webhook.noticeDuration : webhook.lasts
        var event = InboundEvent(
            PlainAlert(
                labels: labels, annotations: LabelSet(try pairs(webhook.annotations, dot)),
                startsAt: context.now,
                endsAt: isResolved ? context.now : context.now + lasts, generatorURL: try generatorURL(dot)))
        (event.identity, event.time) = (webhook.identity(among: all), try eventTime(dot))
        guard areSound else { return (event, .unknown) }
        if ofLabels.found > 0 || ofLabels.missing == 0 || all != labelsForEmptyBody() {
            return (event, .known)
        }
        return (
            event, (isResolved ? isEndRead : context.fields.found > ofLabels.found) ? .doubtful : .unknown
        )
    }

    /// Renders the labels for an empty body, to compare them with a request's labels. If they differ, the
    /// templates have read something from the request's body.
    ///
    /// `context.fields.found` does not always show this, because it does not count objects. For example, `{{
    /// if .error }}` may test an object.
    private func labelsForEmptyBody() -> [Label] {
        webhook.labels.map {
            Label(
                $0.name, (try? $0.compiled.render(.text(""), root: .text(""), within: context).string) ?? "")
        }
    }

    private mutating func listFiringAlerts() {
        struct Key: Hashable {
            var identity: LabelSet?
            var time: Timestamp?
        }
        let firing = post.events.indices.filter {
            post.events[$0].identity != nil && !post.events[$0].isRecovery
        }
        let alike = Dictionary(grouping: firing) {
            Key(identity: post.events[$0].identity, time: post.events[$0].time)
        }
        // any order, each event is in one list
        for indexes in alike.values {
            let alerts = Set(indexes.map { Fingerprint(of: post.events[$0].alert.labels) }).sorted()
            for index in indexes { post.events[index].firing = alerts }
        }
    }

    /// Renders `event_time`. A future time is clamped to now, or it would make every later update look stale.
    private mutating func eventTime(_ dot: TemplateValue) throws(InboundFault) -> Timestamp? {
        let text = try trimmed(webhook.eventTime, dot)
        if let time = EventTime.parse(text) { return min(time, context.now) }
        if !text.isEmpty {
            warn("event_time", "\(Self.quoted(text)) is neither an ISO 8601 time nor a Unix time")
        }
        return nil
    }

    /// Renders `generator_url`. Users click this link, so only http and https URLs are allowed.
    private mutating func generatorURL(_ dot: TemplateValue) throws(InboundFault) -> String {
        let text = try trimmed(webhook.generatorURL, dot)
        if let url = try? GoURL(parsing: text), ["http", "https"].contains(url.scheme), !url.host.isEmpty {
            return text
        }
        if !text.isEmpty { warn("generator_url", "\(Self.quoted(text)) is not an http or https URL") }
        return ""
    }

    private static func quoted(_ text: String) -> String { Quote.quote(Truncate.runes(text, 100).text) }

    /// Renders labels or annotations, omitting each one whose template fails.
    private mutating func pairs(_ templates: [InboundWebhook.Template], _ dot: TemplateValue)
        throws(InboundFault) -> [Label]
    {
        var pairs: [Label] = []
        for template in templates {
            if let text = try text(template, dot) { pairs.append(Label(template.name, text)) }
        }
        return pairs
    }

    private mutating func trimmed(_ template: InboundWebhook.Template?, _ dot: TemplateValue)
        throws(InboundFault) -> String
    {
        guard let template else { return "" }
        return try text(template, dot)?.trimmingWhiteSpace() ?? ""
    }

    /// Renders a template, or returns nil if it fails.
    private mutating func text(_ template: InboundWebhook.Template, _ dot: TemplateValue) throws(InboundFault)
        -> String?
    {
        let text: String
        do throws(TemplateError) {
            text = try template.compiled.render(dot, root: context.data, within: context).string
        } catch {
            if context.isExhausted { throw InboundFault("\(template.key): \(error.message)") }
            // Partial output counts toward the limit, and so does the error message, which may quote the
            // body.
            try charge(context.takeDiscardedBytes() + error.message.utf8.count, for: template.key)
            failures += 1
            warn(template.key, error.message)
            return nil
        }
        try charge(template.name.utf8.count + text.utf8.count, for: template.key)
        return text
    }

    private mutating func charge(_ bytes: Int, for key: String) throws(InboundFault) {
        bytesLeft -= bytes + InboundLimits.pairOverhead
        guard bytesLeft >= 0 else {
            throw InboundFault(
                "\(key): the alerts have more than \(InboundLimits.alertBytes >> 20) MiB together")
        }
    }

    /// Adds a warning at most once per setting, regardless of the number of elements.
    private mutating func warn(_ key: String, _ text: String) {
        if warnedKeys.insert(key).inserted { post.warnings.append(InboundFault("\(key): \(text)").text) }
    }
}

extension TemplateValue {
    fileprivate func member(_ name: String) -> TemplateValue? {
        if case .map(let map) = self { map.value(TemplateText(name)) } else { nil }
    }
}
