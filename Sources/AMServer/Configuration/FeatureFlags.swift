import AMCore
import AMText

/// The features that `--enable-feature` enables.
struct FeatureFlags {
    var dialect = MatcherDialect.fallback
    var namesAlerts = false
    var namesReceivers = false
    var namesGroups = false
    var recordsEvents = false
    var checksMemoryRatio = false
    /// Log lines about the enabled features.
    var lines: [LogLine] = []

    /// - Throws: `StartFailure` with Alertmanager's error message.
    init(_ list: String) throws(StartFailure) {
        var isClassic = false
        var isStrict = false
        for name in list.split(separator: ",", omittingEmptySubsequences: false) where !list.isEmpty {
            var message: String
            switch name {
            case "alert-names-in-metrics":
                namesAlerts = true
                message = "Alert names in metrics enabled"
            case "receiver-name-in-metrics":
                namesReceivers = true
                message = "Experimental receiver name in metrics enabled"
            case "group-key-in-metrics":
                namesGroups = true
                message = "Group keys in metrics enabled"
            case "classic-mode":
                isClassic = true
                message = "Classic mode enabled"
            case "utf8-strict-mode":
                isStrict = true
                message = "UTF-8 strict mode enabled"
            case "auto-gomaxprocs":
                message = "The feature auto-gomaxprocs does not apply to AMServer and is ignored"
            case "auto-gomemlimit":
                checksMemoryRatio = true
                message = "The feature auto-gomemlimit does not apply to AMServer and is ignored"
            case "event-recorder":
                recordsEvents = true
                message = "Experimental event recorder enabled"
            case "muted-alerts-in-nflog":
                message = "The feature muted-alerts-in-nflog is not implemented and is ignored"
            default:
                throw StartFailure("unknown option '\(name)' for --enable-feature")
            }
            lines.append(LogLine(.warn, message))
        }
        if isClassic, isStrict { throw StartFailure("cannot have both classic and UTF-8 modes enabled") }
        dialect = isClassic ? .classic : isStrict ? .utf8 : .fallback
    }
}
