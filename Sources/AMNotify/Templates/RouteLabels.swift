package import AMModel
package import AMTemplate
package import AMText

/// The labels of a configuration's routes, which are templates. Compiled when the configuration is loaded.
package struct RouteLabels: Sendable {
    private let set: TemplateSet
    /// The compiled templates, keyed by source.
    private let compiled: [TemplateText: MessageTemplate]

    /// Compiles the labels of a route and of all routes below it. They may call `templates`.
    package init(of root: Route, templates: TemplateSet) {
        set = templates
        var compiled: [TemplateText: MessageTemplate] = [:]
        var waiting = [root]
        while let route = waiting.popLast() {
            waiting += route.children
            for label in route.labels.labels where compiled[TemplateText(label.value)] == nil {
                let template = MessageTemplate(label.value, as: .text, in: templates)
                compiled[TemplateText(label.value)] = template
            }
        }
        self.compiled = compiled
    }

    /// The group for which labels are rendered.
    package struct Group: Sendable {
        package var receiver: String
        /// The labels that define the group.
        package var groupLabels: LabelSet
        package var alerts: [NotifiedAlert]
        /// The time that the template function `now` returns.
        package var moment: Timestamp
        package init(
            receiver: String, groupLabels: LabelSet, alerts: [NotifiedAlert], moment: Timestamp
        ) {
            self.receiver = receiver
            self.groupLabels = groupLabels
            self.alerts = alerts
            self.moment = moment
        }
    }

    /// Renders a route's labels for a group of alerts. A label that fails is omitted and reported to `note`.
    /// Source: dispatch/dispatch.go, template/template.go.
    package func rendered(
        _ labels: LabelSet, for group: Group, in context: IntegrationContext,
        note: (_ label: String, _ failure: String) -> Void
    ) -> LabelSet {
        guard labels.labels.contains(where: { $0.value.utf8.contains(UInt8(ascii: "{")) }) else {
            return labels
        }
        let data = TemplateData(
            TemplateData.Sources(
                receiver: group.receiver, alerts: group.alerts, reason: .unknown,
                groupLabels: group.groupLabels, routeLabels: labels, externalURL: context.externalURL,
                localZone: context.localZone),
            routeLabelsAreRendered: false)
        guard let templates = data.routeLabels else { return labels }
        let scope = RouteLabelScope(templates) { [compiled, set] source in
            compiled[source] ?? MessageTemplate(source.string, as: .text, in: set)
        }
        let renderContext = RenderContext(
            data: .pointer(data), now: group.moment, limits: .standard, attachment: scope)
        var rendered: [Label] = []
        for label in labels.labels {
            do throws(TemplateCallError) {
                let text = try scope.value(of: TemplateText(label.name), within: renderContext)
                rendered.append(Label(label.name, text.string))
            } catch {
                note(label.name, error.message)
            }
        }
        return LabelSet(sorted: rendered)
    }
}
