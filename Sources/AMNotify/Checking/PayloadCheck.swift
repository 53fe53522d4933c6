import AMConfig
import AMTemplate
import AMText

/// Finds strings in a webhook's `payload` that are not sent as strings, because their output is parsed as
/// YAML.
struct PayloadCheck {
    private static let suggestion =
        "`payload_as_text: true` keeps the texts of a payload as they are, and `body` sends exactly what its "
        + "template gives. If the text is meant as YAML, write `payload_as_text: false`."

    let set: TemplateSet

    func findings(_ configuration: Configuration<any Integration>) -> [ReviewFinding] {
        // Caches the result for each template, because many receivers have the same payload.
        var known: [String: (ReviewFinding.Severity, String)?] = [:]
        return configuration.allTemplateTexts.compactMap { template in
            let steps = template.path.steps
            // Check only the values of a payload. Its keys are templates too, but always stay strings.
            guard steps.count > 4, steps[2] == .key("webhook_configs"), steps[4] == .key("payload"),
                steps.last != .key(template.text),
                configuration.locations.location(of: ConfigPath(Array(steps[..<4])).key("payload_as_text"))
                    == nil
            else { return nil }
            let verdict = known[template.text] ?? judge(PayloadString(source: template.text))
            known[template.text] = .some(verdict)
            return verdict.map { severity, message in
                ReviewFinding(
                    severity, "payload-read-as-yaml", at: template.path, "\(template.path) \(message)",
                    suggestion: Self.suggestion)
            }
        }
    }

    private func judge(_ string: PayloadString) -> (ReviewFinding.Severity, String)? {
        let compiled = set.compile(string.source, as: .text)
        for sample in SampleNotification.all {
            // Skip a template that fails, which `TemplateCheck` reports. Also skip blank output, which only
            // means that the sample lacks a label.
            guard
                let text = try? compiled.render(
                    .pointer(sample.data), at: SampleNotification.moment, limits: SampleNotification.limits
                ).string, !text.isBlank,
                let form = string.unintendedType(text, readAs: TemplatedYAML.read(text))
            else { continue }
            return (.warning, "is read as YAML, and sent as \(form) instead of its text")
        }
        guard string.insertsValues, !string.writesJSON else { return nil }
        return (.note, "is read as YAML: with a value such as `Disk full: 97%` it is not sent as text")
    }
}
