import AMConfig
import AMCore
import AMNotify
import AMTesting
import AMText
import Testing

/// Configurations that were captured with Alertmanager's results.
struct ConfigVectorTests {
    /// What Alertmanager shows of a secret, and what AMServer shows instead.
    private static let hidden = [
        "http://User:Pa%20ss@": "http://User:xxxxx@", "parse \"http://a.example/%zz\"": "parse \"<secret>\"",
    ]

    private static func withoutSecrets(_ text: String) -> String {
        hidden.reduce(text) { $0.replacing($1.key, with: $1.value) }
    }

    /// A deliberate difference: an entry with a secret or its file inherits neither from `global`.
    private static let different = [
        "email-local-secret-file-with-global-secret.yml", "opsgenie-global-key-local-file.yml",
        "victorops-local-key-global-file.yml",
    ]

    /// AMServer appends the remedy to Alertmanager's error for these.
    private static let wrappingRanges = [
        "ti-dom-negative-start-positive-end.yml", "ti-dom-reverse.yml", "ti-month-reverse.yml",
    ]

    /// The difference from the captured result, or nil if there is none.
    private static func fault(_ given: ConfigCase) -> String? {
        do throws(ConfigError) {
            let configuration = try Loading.load(given.source)
            // The key that is unknown to Alertmanager in this case is an AMServer key, and is reported as
            // one.
            if given.name == "webhook-unknown.yml", configuration.ownKeys.map(\.name) == ["method"] {
                return nil
            }
            // Alertmanager crashed for this use of the key before 0.35.
            if given.name == "slack-update-token.yml", configuration.ownKeys.isEmpty { return nil }
            guard given.isTaken else { return "accepted, but Alertmanager reports: \(given.error)" }
            return difference(configuration, given)
        } catch {
            if given.isCrash { return nil }
            let expected = withoutSecrets(given.error)
            if wrappingRanges.contains(given.name),
                error.text.hasPrefix(expected + "; a range cannot wrap around")
            {
                return nil
            }
            return error.text == expected ? nil : "reports: \(error.text)\n  not: \(expected)"
        }
    }

    private static func difference(
        _ configuration: Configuration<any Integration>, _ given: ConfigCase
    ) -> String? {
        if let original = given.original.map(withoutSecrets), original != configuration.original {
            let pairs = zip(configuration.original.split(separator: "\n"), original.split(separator: "\n"))
            let first = pairs.first { $0 != $1 }
            return "is printed differently: \(first.map { "\($0) | \($1)" } ?? "in its length")"
        }
        let found = [
            given.receivers.map { $0 == configuration.receivers.count },
            given.inhibitRules.map { $0 == configuration.settings.inhibitRules.count },
            given.templates.map { $0 == configuration.templates.count },
        ]
        if found.contains(false) { return "has other counts" }
        let lines = configuration.warnings.map(text)
        let isSame =
            lines.count == given.warnings.count
            && zip(lines, given.warnings).allSatisfy { $1.hasSuffix($0) }
        return isSame ? nil : "warns otherwise: \(lines)"
    }

    /// The fields of a log line as Alertmanager writes them.
    private static func text(_ line: LogLine) -> String {
        let fields = line.fields.map { field -> String in
            guard case .text(let text) = field.value else { return "" }
            let escaped = text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"")
            let isBare = !text.isEmpty && !text.contains { " =\"".contains($0) } && text == escaped
            return "\(field.key)=" + (isBare ? text : "\"\(escaped)\"")
        }
        return fields.joined(separator: " ")
    }

    @Test func `every captured configuration gives Alertmanager's result`() throws {
        let faults = try ConfigCase.all().filter { !Self.different.contains($0.name) }.compactMap { given in
            Self.fault(given).map { "\(given.name) \($0)" }
        }
        #expect(faults.isEmpty, "\(faults.count) faults:\n\(faults.joined(separator: "\n"))")
    }

    /// The error of the integrations of the used receivers if no file can be read.
    private static func buildRejection(_ configuration: Configuration<any Integration>) -> String? {
        let files = FileAccess(
            read: { (path) throws(FileAccess.Failure) in
                throw FileAccess.Failure("open \(path): no such file or directory")
            },
            glob: { (_) throws(FileAccess.Failure) in [] })
        do throws(ConfigError) {
            for receiver in configuration.receivers where configuration.usedReceivers.contains(receiver.name)
            {
                _ = try receiver.build(IntegrationResources(files: files))
            }
            return nil
        } catch {
            return "failed to reload config: \(error.text)\n"
        }
    }

    @Test func `integrations are created or rejected as in a running server`() throws {
        let wrong = try ConfigCase.all().compactMap { given -> String? in
            guard given.isTaken, let configuration = try? Loading.load(given.source) else { return nil }
            let rejection = Self.buildRejection(configuration)
            return rejection == given.reloadError ? nil : "\(given.name): \(rejection ?? "made")"
        }
        #expect(wrong == [])
    }

    @Test func `no captured configuration is missing`() throws {
        #expect(try ConfigCase.all().count == 383)
    }
}
