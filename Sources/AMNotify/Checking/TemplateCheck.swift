package import AMConfig
package import AMModel
package import AMTemplate
import AMText

/// Checks every template of a configuration: its syntax, whether the templates it calls are defined, and
/// whether it renders sample notifications.
package struct TemplateCheck: Sendable {
    private let cache: TemplateCache
    private let isComplete: Bool

    /// - Parameters:
    ///   - set: The templates of the configuration's files.
    ///   - isComplete: Whether all template files could be read. If not, calls to undefined templates are not
    ///     reported, because a missing file may define them.
    package init(_ set: TemplateSet, isComplete: Bool = true) {
        self.init(TemplateCache(set), isComplete: isComplete)
    }

    /// Stores the compiled templates in `cache`, so that the integrations can reuse them.
    package init(_ cache: TemplateCache, isComplete: Bool = true) {
        self.cache = cache
        self.isComplete = isComplete
    }

    package struct Fault: Sendable {
        package enum Sort: Sendable {
            /// It does not compile.
            case broken
            /// It calls a template that is not defined.
            case undefined
            /// It fails with a sample notification.
            case failing
            /// It calls a template that needs data, and gives it none.
            case withoutData
        }

        package let sort: Sort
        package let template: ConfiguredTemplate
        /// Nil if the template belongs to a route.
        package let receiver: String?
        /// The source location of the template, or else of the nearest enclosing setting.
        package let location: SourceLocation?
        /// What is wrong. Errors of the template engine keep their text.
        package let message: String
        /// How to fix the problem. May be empty.
        package let suggestion: String
    }

    /// Returns the errors that can be found without rendering, in the order of the receivers' fields. Loading
    /// a configuration logs them as warnings, or fails in strict mode.
    package func faults<Integration>(of configuration: Configuration<Integration>) -> [Fault] {
        check(configuration, samples: [])
    }

    /// Returns the errors of `faults(of:)`, plus those found by rendering sample notifications. Only the
    /// first failing sample of each template is reported.
    package func faultsWithSamples<Integration>(of configuration: Configuration<Integration>) -> [Fault] {
        check(configuration, samples: SampleNotification.all)
    }

    private struct Result {
        var sort: Fault.Sort
        var message: String
        var suggestion = ""
    }

    private struct Key: Hashable {
        var text: String
        var engine: ConfiguredTemplate.Engine
    }

    private func check<Integration>(
        _ configuration: Configuration<Integration>, samples: [SampleNotification]
    ) -> [Fault] {
        // Most receivers use the same few templates.
        var known: [Key: Result?] = [:]
        var faults: [Fault] = []
        for template in configuration.templateTexts {
            let key = Key(text: template.text, engine: template.engine)
            let result: Result?
            if let before = known[key] {
                result = before
            } else {
                result = check(template, samples, isAdvised: known.count < Self.maxAdvised)
                known[key] = result
            }
            guard let result else { continue }
            faults.append(
                Fault(
                    sort: result.sort, template: template,
                    receiver: Self.receiver(of: template.path, in: configuration),
                    location: configuration.locations.nearest(to: template.path), message: result.message,
                    suggestion: result.suggestion))
        }
        return faults
    }

    /// The maximum number of distinct templates that get "Did you mean" suggestions.
    private static let maxAdvised = 500

    private func check(
        _ template: ConfiguredTemplate, _ samples: [SampleNotification], isAdvised: Bool
    ) -> Result? {
        let compiled = cache.compile(template.text, as: template.engine == .html ? .html : .text)
        if let missing = compiled.undefinedReferences.first {
            guard isComplete else { return nil }
            let names = compiled.undefinedReferences.map { Quote.quote($0) }
            let message =
                names.count == 1
                ? "template \(names[0]) is not defined"
                : "templates \(names.joined(separator: ", ")) are not defined"
            return Result(
                sort: .undefined, message: message, suggestion: isAdvised ? suggestion(for: missing) : "")
        }
        if let failure = compiled.failure { return Result(sort: .broken, message: failure.message) }
        if !samples.isEmpty, let name = compiled.calledWithoutData.first {
            return Result(
                sort: .withoutData,
                message: "template \(Quote.quote(name)) is called without the dot: it receives no alert data",
                suggestion: "Write {{ template \(Quote.quote(name)) . }}")
        }
        for sample in samples {
            do throws(TemplateError) {
                _ = try compiled.render(
                    .pointer(sample.data), at: SampleNotification.moment, limits: SampleNotification.limits)
            } catch {
                return Result(
                    sort: .failing, message: "\(error.message) (with \(sample.name))",
                    suggestion: "The message would go out with plain facts in its place, or not at all.")
            }
        }
        return nil
    }

    /// Names the defined template whose name is most similar.
    private func suggestion(for name: String) -> String {
        // Each setting's own template is stored under the empty name, which is no useful suggestion.
        let near = cache.set.definedNames.filter { !$0.isEmpty }
            .map { (name: $0, distance: EditDistance.between($0, name)) }
            .min { ($0.distance, $0.name) < ($1.distance, $1.name) }
        if let near, near.distance <= max(2, name.utf8.count / 5) {
            return "Did you mean \(Quote.quote(near.name))?"
        }
        return "Define it in a file that `templates` names."
    }

    private static func receiver<Integration>(
        of path: ConfigPath, in configuration: Configuration<Integration>
    ) -> String? {
        guard path.steps.first == .key("receivers"), path.steps.count > 1,
            case .index(let index) = path.steps[1], configuration.receivers.indices.contains(index)
        else { return nil }
        return configuration.receivers[index].name
    }
}

extension TemplateCheck.Fault {
    package var finding: ReviewFinding {
        let (severity, code): (ReviewFinding.Severity, String) =
            switch sort {
            case .broken: (.error, "template-broken")
            case .undefined: (.error, "template-undefined")
            case .failing: (.warning, "template-fails")
            case .withoutData: (.warning, "template-without-dot")
            }
        return ReviewFinding(
            severity, code, at: template.path, "\(template.path): \(message)", suggestion: suggestion)
    }

    /// The warning that is logged at startup or on reload.
    package var logLine: LogLine {
        var fields: [LogField] = []
        if let receiver { fields.append(LogField("receiver", receiver)) }
        fields.append(LogField("field", template.path.description))
        if let file = location?.file { fields.append(LogField("file", file)) }
        if let location { fields.append(LogField("line", .int(location.line))) }
        fields.append(LogField("err", message))
        return LogLine(
            .warn, "A template is faulty, so notifications may be incomplete; run amtool check-config",
            component: "configuration",
            fields)
    }

    /// The error message with which loading the configuration fails in strict mode.
    package var rejection: String {
        let line = location.map { "\($0.shortText): " } ?? ""
        return "\(line)\(template.path): \(message)"
    }
}
