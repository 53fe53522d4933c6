internal import AMBytes
internal import AMTemplate

/// Template functions of Prometheus that Alertmanager does not have.
/// Source: prometheus/prometheus template/template.go.
enum PrometheusFunctions {
    static let all: [TemplateFunction] = [
        formatting("humanize") { value in
            abs(value) < 1
                ? HumanDuration.fraction(value)
                : scaled(value, by: 1000, prefixes: ["k", "M", "G", "T", "P", "E", "Z", "Y"])
        },
        formatting("humanize1024") { value in
            scaled(value, by: 1024, prefixes: ["ki", "Mi", "Gi", "Ti", "Pi", "Ei", "Zi", "Yi"])
        },
        formatting("humanizePercentage") { HumanDuration.digits($0 * 100) + "%" },
        TemplateFunction("stripPort", TemplateParameters([.string])) { arguments, _ in
            guard let address = try? HostPort(AlertmanagerFunctions.text(arguments, 0).string) else {
                return arguments[0]
            }
            return .text(address.host)
        },
    ]

    /// Makes a function that accepts the same arguments as `humanizeDuration`.
    private static func formatting(
        _ name: String, _ format: @escaping @Sendable (Double) -> String
    ) -> TemplateFunction {
        TemplateFunction(name, TemplateParameters([.any])) { (arguments, _) throws(TemplateCallError) in
            .text(format(try HumanDuration.seconds(arguments[0])))
        }
    }

    private static func scaled(_ number: Double, by base: Double, prefixes: [String]) -> String {
        var (value, prefix) = (number, "")
        for next in prefixes where value.isFinite && abs(value) >= base {
            (value, prefix) = (value / base, next)
        }
        return HumanDuration.digits(value) + prefix
    }
}
