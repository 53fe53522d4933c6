internal import AMTemplate
internal import AMText

/// Formats a number of seconds for people: `1d 2h 3m 4s`, `1.5s`, `500ms`.
/// Source: prometheus/common helpers/templates HumanizeDuration.
enum HumanDuration {
    static func text(_ seconds: Double) -> String {
        if !seconds.isFinite { return digits(seconds) }
        if abs(seconds) >= 1 { return long(abs(seconds), sign: seconds < 0 ? "-" : "") }
        return fraction(seconds) + "s"
    }

    /// Formats a number between -1 and 1 with a metric prefix: `500m`.
    static func fraction(_ number: Double) -> String {
        var value = number
        var prefix = ""
        for next in ["m", "u", "n", "p", "f", "a", "z", "y"] where value != 0 && abs(value) < 1 {
            prefix = next
            value *= 1000
        }
        return digits(value) + prefix
    }

    private static func long(_ seconds: Double, sign: String) -> String {
        // A number that overflows becomes `Int64.min`, as in Go on amd64.
        let whole = Int64(exactly: seconds.rounded(.towardZero)) ?? .min
        let second = whole % 60
        let minute = whole / 60 % 60
        let hour = whole / 3600 % 24
        let day = whole / 86400
        if day != 0 { return "\(sign)\(day)d \(hour)h \(minute)m \(second)s" }
        if hour != 0 { return "\(sign)\(hour)h \(minute)m \(second)s" }
        if minute != 0 { return "\(sign)\(minute)m \(second)s" }
        return sign + digits(seconds) + "s"
    }

    /// Four significant digits.
    static func digits(_ value: Double) -> String {
        GoFormat.sprintf("%.4g", [.float(value)], limit: 64).string
    }

    /// Converts a number, a numeric string or a duration to seconds.
    /// - Throws: `can't convert T to float`, or Go's error message for a string that is not a number.
    static func seconds(_ value: TemplateValue) throws(TemplateCallError) -> Double {
        switch value {
        case .float(let number): return number
        case .string(let text, let type) where type === TemplateType.string:
            do throws(GoNumber.Failure) {
                return try GoNumber.parse(text.string)
            } catch {
                throw TemplateCallError(error.text)
            }
        case .int(let number, let type) where type === TemplateType.duration:
            return Double(number / 1_000_000_000) + Double(number % 1_000_000_000) / 1e9
        case .int(let number, let type) where type === TemplateType.int || type === TemplateType.int64:
            return Double(number)
        default: throw TemplateCallError("can't convert \(value.typeName) to float")
        }
    }
}
