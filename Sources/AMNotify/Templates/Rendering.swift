internal import AMBytes
package import AMModel
internal import AMTemplate
internal import AMText

/// Renders the templates of one attempt. The template data is computed once and shared by all fields of the
/// message.
package struct Rendering: Sendable {
    package let notification: Notification
    @Indirect var context: IntegrationContext
    var data: TemplateData
    /// The alerts that the message lists.
    let listedAlerts: [NotifiedAlert]
    /// The markup that the service reads.
    private(set) var markup: TextMarkup

    /// - Parameters:
    ///   - notification: The notification, whose route labels must already be rendered.
    ///   - markup: The markup that the service reads. The built-in templates escape for it.
    ///   - maxAlerts: The setting `max_alerts`, or 0.
    @inline(never)
    package init(
        _ notification: Notification, over context: IntegrationContext, markup: TextMarkup = .none,
        maxAlerts: Int = 0
    ) {
        self.notification = notification
        self.context = context
        self.markup = markup
        listedAlerts = notification.listedAlerts(atMost: maxAlerts)
        data = TemplateData(
            TemplateData.Sources(
                receiver: notification.receiver, alerts: notification.alerts, reason: notification.reason,
                groupLabels: notification.groupLabels, routeLabels: notification.routeLabels,
                externalURL: context.externalURL, localZone: context.localZone, ackURL: notification.ackURL,
                stepCause: notification.stepCause, groupingDelay: notification.groupingDelay,
                hasAckButton: notification.buttonToken != nil, listed: listedAlerts),
            routeLabelsAreRendered: true)
    }

    /// Renders a template. An empty template returns an empty string, and cannot fail. Invalid UTF-8 becomes
    /// U+FFFD.
    /// - Throws: A non-retryable `DeliveryFailure` with only the template's error message.
    package func text(_ template: MessageTemplate) throws(DeliveryFailure) -> String {
        try raw(template).string
    }

    /// Renders a template like `text`, but keeps invalid UTF-8 unchanged.
    /// - Throws: The same errors as `text`.
    package func bytes(_ template: MessageTemplate) throws(DeliveryFailure) -> [UInt8] {
        try raw(template).bytes
    }

    /// A copy for fields in which the service reads no markup.
    var plain: Rendering {
        var copy = self
        copy.markup = .none
        return copy
    }

    private func raw(_ template: MessageTemplate) throws(DeliveryFailure) -> TemplateText {
        let result = try executed(template)
        if template.isSecret { context.recordSecret(result.string) }
        return result
    }

    private func executed(_ template: MessageTemplate) throws(DeliveryFailure) -> TemplateText {
        guard let compiled = template.compiled else { return TemplateText(template.source) }
        do throws(TemplateError) {
            return try compiled.render(
                .pointer(data), at: notification.flushedAt, attachment: MarkupScope(markup))
        } catch {
            var failure = DeliveryFailure(error.message, mayRetry: false, isFromTemplate: true)
            failure.exceedsTemplateLimit = error.kind == .limit
            throw failure
        }
    }
}

extension Rendering {
    /// Logs a warning under the integration's name.
    package func warn(_ message: String, _ fields: [LogField] = []) {
        context.log(.warn, message, notification, fields)
    }

    /// The text with at most `limit` Unicode scalars. Warns if it has to be cut.
    /// - Parameter fields: The log fields of the warning, to which `max_runes` is added. If nil, the group
    ///   key is logged.
    package func cut(
        _ text: String, toRunes limit: Int, warning: String, fields: [LogField]? = nil
    ) -> String {
        let cut = Truncate.runes(text, limit)
        if cut.isCut {
            let fields = fields ?? [LogField("group_key", notification.groupKey)]
            warn(warning, fields + [LogField("max_runes", .int(limit))])
        }
        return cut.text
    }
}
