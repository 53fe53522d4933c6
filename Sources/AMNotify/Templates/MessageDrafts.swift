internal import AMModel
internal import AMTemplate

/// Renders a template with the whole group's data, but with only the most important alerts in its lists.
/// Template failures are not reported, because the rendering with all alerts has done that.
struct MessageDrafts {
    struct Draft {
        enum Source {
            case template
            /// A `PlainMessage`, with the template's error, or nil if its output was blank.
            case facts(error: String?)
        }

        let text: String
        /// The number of alerts that the text lists, or nil if none of its lists got shorter.
        let listed: Int?
        let source: Source
    }

    private let rendering: Rendering
    private let template: MessageTemplate
    private let order: [Int]

    init(of template: MessageTemplate, by rendering: Rendering) {
        self.rendering = rendering
        self.template = template
        order = AdmissionOrder.indices(
            of: rendering.notification.alerts, reason: rendering.notification.reason)
    }

    /// The draft with only the most important alert. Its `source` is the one to use for longer drafts.
    func shortest() -> Draft {
        let one = draft(admitting: 1, from: .template)
        // A template that lists only some alerts can be blank for this one, and still say something for others.
        guard isBlank(one.text), isBlank((try? rendering.text(template)) ?? "") else { return one }
        return draft(admitting: 1, from: .facts(error: nil))
    }

    func draft(admitting count: Int, from source: Draft.Source) -> Draft {
        let admitted = order.prefix(count)
        if case .facts(let error) = source {
            let alerts = admitted.sorted().map { rendering.notification.alerts[$0] }
            let text = rendering.fallbackText(for: template, error: error, listed: alerts)
            return Draft(text: text, listed: alerts.count, source: source)
        }
        let alerts = rendering.data.alerts
        let filter = AlertFilter(admitting: admitted.map { alerts[$0] })
        do throws(DeliveryFailure) {
            let text = try rendering.text(template, filter: filter)
            let listed = isBlank(text) ? 0 : filter.receivedCount
            return Draft(text: text, listed: filter.hasShortened ? listed : nil, source: source)
        } catch {
            return draft(admitting: count, from: .facts(error: error.text))
        }
    }

    private func isBlank(_ text: String) -> Bool { rendering.isBlank(text, isHTML: template.engine == .html) }
}
