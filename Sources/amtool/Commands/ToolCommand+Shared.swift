import AMConfig
import AMText

// Flags, arguments and help texts that several commands share.
extension ToolCommand {
    static let timeForms = "2h, 18:00, '2006-01-02 15:04' in local time, or RFC 3339"

    /// `--config.dir` and `--config.expand-env`.
    static var additionFlags: [ToolFlag] { ConfigAdditions.flags(\.additions) }

    static var webhookName: Argument {
        .one("name", \.argument, isRequired: true, help: "The name of the entry in inbound_webhooks.")
    }

    static func all(_ name: String, _ help: String) -> Argument {
        .all(name, \.arguments, help: help)
    }

    static var matchers: Argument {
        all("matcher-groups", "Matchers such as severity=critical, or lists of them in braces.")
    }

    /// The help of a command that takes matchers.
    /// - Parameter flags: What each example has after its matchers.
    static func help(_ summary: String, matchersOf command: String, flags: String = "") -> String {
        """
        \(summary)

        Each argument is a matcher, and all of them must match:

            amtool \(command) alertname=DiskFull instance=db1\(flags)
            amtool \(command) DiskFull severity!=info\(flags)
            amtool \(command) 'instance=~"db.*"' 'job!~"test|dev"'\(flags)
            amtool \(command) '{severity="critical", team="db"}'\(flags)

        A first argument without an operator is the name of an alert: DiskFull means alertname=DiskFull. \
        =~ and !~ compare with a regular expression, which must match the whole value. Quote what the shell \
        would change.
        """
    }

    static var annotation: ToolFlag {
        .strings("annotation", \.annotations, help: "An annotation name=value. Can be repeated.")
    }

    static var silenceStart: ToolFlag {
        .string("start", \.start, help: "When the silence starts: \(timeForms).")
    }

    static var silenceEnd: ToolFlag {
        .string("end", \.end, help: "When the silence ends, in the same format. Overrides the duration.")
    }

    @Sendable static func duration(_ text: String) throws -> GoDuration {
        do throws(TimeError) {
            return try GoDuration.parseFlag(text)
        } catch {
            throw FlagError(error.text)
        }
    }
}
