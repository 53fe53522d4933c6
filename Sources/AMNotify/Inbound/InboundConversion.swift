internal import AMModel
internal import AMTemplate
internal import AMText

/// Makes the alerts of one body. All its templates share one set of limits.
struct InboundConversion {
    private let webhook: InboundWebhook
    private let context: RenderContext
    private var bytesLeft = InboundLimits.alertBytes
    /// What was left out without a refusal. Shape: at most one sentence.
    private(set) var warnings: [String] = []

    init(_ body: [UInt8], for webhook: InboundWebhook, at now: Timestamp) throws(InboundFault) {
        let reader = BodyReader()
        self.webhook = webhook
        context = RenderContext(
            data: try reader.value(ofBody: body), now: now, limits: InboundLimits.rendering,
            attachment: reader, isMissingEmpty: true)
    }

    mutating func alerts() throws(InboundFault) -> [PlainAlert] {
        guard let path = webhook.listPath else { return [try alert(of: context.data)] }
        let elements = try list(at: path)
        var alerts: [PlainAlert] = []
        for element in elements {
            do throws(InboundFault) {
                alerts.append(try alert(of: element))
            } catch {
                throw InboundFault("element \(alerts.count + 1) of \(elements.count): \(error.text)")
            }
        }
        return alerts
    }

    private mutating func list(at path: [String]) throws(InboundFault) -> [TemplateValue] {
        func shown(_ count: Int) -> String {
            count == 0 ? "the body" : path.prefix(count).joined(separator: ".")
        }
        var value = context.data
        for (depth, name) in path.enumerated() {
            if case .map(let map) = value {
                value = map.value(TemplateText(name)) ?? .text("")
            } else if value.isEmpty {
                value = .text("")
            } else {
                throw InboundFault("for_each: \(shown(depth)) is not an object")
            }
        }
        guard case .list(let list) = value else {
            guard value.isEmpty else { throw InboundFault("for_each: \(shown(path.count)) is not a list") }
            warnings = ["for_each: \(shown(path.count)) is missing or empty, so there are no alerts"]
            return []
        }
        guard list.elements.count <= InboundLimits.alerts else {
            throw InboundFault(
                "for_each: \(shown(path.count)) has more than \(InboundLimits.alerts) elements")
        }
        return list.elements
    }

    /// The alert starts now. The engine merges it with one that fires already, which keeps that one's start.
    private mutating func alert(of dot: TemplateValue) throws(InboundFault) -> PlainAlert {
        let labels = try pairs(webhook.labels, dot).filter { !$0.value.isEmpty }
        if labels.isEmpty { throw InboundFault("labels: all are empty, and an alert needs at least one") }
        let annotations = try pairs(webhook.annotations, dot)
        let source = try generatorURL(dot)
        let isResolved = try text(webhook.resolved, dot).trimmingWhiteSpace() == "true"
        return PlainAlert(
            labels: LabelSet(labels), annotations: LabelSet(annotations), startsAt: context.now,
            endsAt: isResolved ? context.now : context.now + webhook.lasts, generatorURL: source)
    }

    /// People follow this link, so it must be one of the web. A bad one is no reason to lose the alert.
    private mutating func generatorURL(_ dot: TemplateValue) throws(InboundFault) -> String {
        let text = try text(webhook.generatorURL, dot).trimmingWhiteSpace()
        if text.isEmpty { return "" }
        if let url = try? GoURL(parsing: text), ["http", "https"].contains(url.scheme), !url.host.isEmpty {
            return text
        }
        if warnings.isEmpty {
            warnings = [
                "generator_url: \(Quote.quote(Truncate.runes(text, 100).text)) is no http or https URL"
            ]
        }
        return ""
    }

    private mutating func pairs(_ templates: [InboundWebhook.Template], _ dot: TemplateValue)
        throws(InboundFault) -> [Label]
    {
        var pairs: [Label] = []
        for template in templates { pairs.append(Label(template.name, try text(template, dot))) }
        return pairs
    }

    private mutating func text(_ template: InboundWebhook.Template, _ dot: TemplateValue) throws(InboundFault)
        -> String
    {
        let text: String
        do throws(TemplateError) {
            text = try template.compiled.render(dot, root: context.data, within: context).string
        } catch {
            throw InboundFault("\(template.key): \(error.message)")
        }
        bytesLeft -= template.name.utf8.count + text.utf8.count + InboundLimits.pairOverhead
        guard bytesLeft >= 0 else {
            throw InboundFault(
                "\(template.key): the alerts have more than \(InboundLimits.alertBytes >> 20) MiB together")
        }
        return text
    }
}
