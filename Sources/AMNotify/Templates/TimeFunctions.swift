internal import AMTemplate
internal import AMText

/// The template functions for times and durations, with the server's time zones.
/// Source: template/template.go DefaultFuncs.
struct TimeFunctions {
    private let zones: ZoneDatabase
    private let local: GoLocation

    init(_ zones: ZoneDatabase) {
        self.zones = zones
        local = GoLocation.local(zones.local)
    }

    var functions: [TemplateFunction] { [date, tz, now, since, addDuration, toDate, mustToDate] }

    private var date: TemplateFunction {
        TemplateFunction("date", TemplateParameters([.string, .time])) {
            (arguments, _) throws(TemplateCallError) in
            let layout = try Self.layout(arguments)
            return .text(Self.time(arguments[1]).text(layout))
        }
    }

    private var tz: TemplateFunction {
        TemplateFunction("tz", TemplateParameters([.string, .time])) {
            [zones] (arguments, _) throws(TemplateCallError) in
            do throws(TimeError) {
                let name = AlertmanagerFunctions.text(arguments, 0).string
                return .time(Self.time(arguments[1]).in(try GoLocation.named(name, in: zones)))
            } catch {
                throw TemplateCallError(error.text)
            }
        }
    }

    private var now: TemplateFunction {
        TemplateFunction("now", TemplateParameters([])) { [local] _, context in
            .time(GoTime(context.now, in: local, local: local))
        }
    }

    private var since: TemplateFunction {
        TemplateFunction("since", TemplateParameters([.time])) { arguments, context in
            .duration(context.now - Self.time(arguments[0]).moment)
        }
    }

    /// Returns milliseconds since 1970, as used in Grafana links.
    private var addDuration: TemplateFunction {
        TemplateFunction("addDuration", TemplateParameters([.string, .time])) {
            (arguments, _) throws(TemplateCallError) in
            let text = try RenderContext.pattern(AlertmanagerFunctions.text(arguments, 0)).string
            do throws(TimeError) {
                let moment = Self.time(arguments[1]).moment + (try GoDuration.parse(text))
                return .int(moment.seconds &* 1000 &+ Int64(moment.nanoseconds / 1_000_000), .int64)
            } catch {
                throw TemplateCallError(error.text)
            }
        }
    }

    private var toDate: TemplateFunction {
        TemplateFunction("toDate", TemplateParameters([.string, .string])) {
            [local] (arguments, _) throws(TemplateCallError) in
            let layout = try Self.layout(arguments)
            // A string that cannot be parsed gives the zero time.
            return .time((try? Self.read(layout, arguments, local: local)) ?? GoTime(.zero, local: local))
        }
    }

    private var mustToDate: TemplateFunction {
        TemplateFunction("mustToDate", TemplateParameters([.string, .string])) {
            [local] (arguments, _) throws(TemplateCallError) in
            let layout = try Self.layout(arguments)
            do throws(TimeError) {
                return .time(try Self.read(layout, arguments, local: local))
            } catch {
                throw TemplateCallError(error.text)
            }
        }
    }

    private static func layout(_ arguments: [TemplateValue]) throws(TemplateCallError) -> GoTimeLayout {
        GoTimeLayout(try RenderContext.pattern(AlertmanagerFunctions.text(arguments, 0)).string)
    }

    private static func read(
        _ layout: GoTimeLayout, _ arguments: [TemplateValue], local: GoLocation
    ) throws(TimeError) -> GoTime {
        GoTime(try layout.parse(AlertmanagerFunctions.text(arguments, 1).bytes), local: local)
    }

    private static func time(_ value: TemplateValue) -> GoTime {
        switch value {
        case .object(let object), .pointer(let object): object as? GoTime ?? GoTime(.zero)
        default: GoTime(.zero)
        }
    }

    /// Returns a time value with the UTC offset that the sender used.
    static func value(_ moment: Timestamp, offsetSeconds: Int, local: GoLocation) -> TemplateValue {
        let abbreviation = offsetSeconds == 0 ? "UTC" : ""
        let parsed = ParsedTime(moment, offsetSeconds: offsetSeconds, abbreviation: abbreviation)
        return .time(GoTime(parsed, local: local))
    }
}
