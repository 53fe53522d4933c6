internal import AMModel
internal import AMTemplate
internal import AMText

// Renders the fields of a message one by one, so that an error in one field does not prevent the
// notification. Every function takes the field's key in the configuration, for the log.
extension Rendering {
    /// Renders a message body. If the template fails, returns a `PlainMessage` with the error.
    package func message(_ template: MessageTemplate, _ field: String) -> String {
        do throws(DeliveryFailure) {
            return try text(template)
        } catch {
            note(error, in: field, isReplaced: true)
            return fallbackText(for: template, error: error.text)
        }
    }

    /// Renders a message body that the service requires. A `PlainMessage` also replaces blank output.
    package func mainText(_ template: MessageTemplate, _ field: String) -> String {
        factsIfBlank(message(template, field), of: template)
    }

    /// A title of one line. If its template fails, the status and the group's labels replace it.
    package func title(_ template: MessageTemplate, _ field: String) -> String {
        do throws(DeliveryFailure) {
            return try text(template)
        } catch {
            note(error, in: field, isReplaced: true)
            return markup.escape(plainTitle)
        }
    }

    /// Renders a title that the service requires. `plainTitle` also replaces blank output.
    func mainTitle(_ template: MessageTemplate, _ field: String) -> String {
        let text = title(template, field)
        return isBlank(text) ? markup.escape(plainTitle) : text
    }

    /// The status and the group's labels, without a template.
    package var plainTitle: String { PlainMessage(notification, externalURL: context.externalURL).title }

    /// Renders a field that the message can do without. A template error is reported, but not thrown.
    /// - Parameter other: The value if the template fails.
    package func optional(_ template: MessageTemplate, _ field: String, orElse other: String = "") -> String {
        do throws(DeliveryFailure) {
            return try text(template)
        } catch {
            note(error, in: field)
            return other
        }
    }

    /// Renders a field that has no fallback, such as a URL, a key or a recipient.
    /// - Throws: The error of the template, after the field's name.
    package func required(_ template: MessageTemplate, _ field: String) throws(DeliveryFailure) -> String {
        do throws(DeliveryFailure) {
            return try text(template)
        } catch {
            throw error.prefixed("\(field): ")
        }
    }

    /// Reports that a field's template failed.
    func note(_ error: DeliveryFailure, in field: String, isReplaced: Bool = false) {
        var failure = TemplateFailure(field: field, error: error.text, isReplaced: isReplaced)
        failure.exceedsLimit = error.exceedsTemplateLimit
        context.reportTemplateFailure(notification, failure)
    }

    /// Returns the fallback `PlainMessage`, escaped for the template's field.
    func fallbackText(for template: MessageTemplate, error: String?) -> String {
        let facts = PlainMessage(notification, externalURL: context.externalURL).text(
            listing: listedAlerts, error: error)
        return template.engine == .html ? PlainMessage.asHTML(facts) : markup.escape(facts)
    }
}
