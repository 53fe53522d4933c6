import AMCore

/// The features of `--enable-feature` that matter to a client.
struct FeatureFlags: Equatable {
    var dialect = MatcherDialect.fallback
    /// Log lines about the enabled features.
    var lines: [LogLine] = []

    /// Source: featurecontrol/featurecontrol.go NewFlags.
    init(_ list: String) throws(ToolError) {
        var isClassic = false
        var isStrict = false
        for name in list.split(separator: ",", omittingEmptySubsequences: false) where !list.isEmpty {
            switch name {
            case "classic-mode":
                isClassic = true
                lines.append(LogLine(.warn, "Classic mode enabled"))
            case "utf8-strict-mode":
                isStrict = true
                lines.append(LogLine(.warn, "UTF-8 strict mode enabled"))
            case "alert-names-in-metrics", "receiver-name-in-metrics", "group-key-in-metrics",
                "auto-gomemlimit", "event-recorder", "muted-alerts-in-nflog":
                // These concern the server only.
                continue
            default:
                throw ToolError(
                    "error parsing the feature flag list: unknown option '\(name)' for --enable-feature")
            }
        }
        if isClassic, isStrict {
            throw ToolError(
                "error parsing the feature flag list: cannot have both classic and UTF-8 modes enabled")
        }
        dialect = isClassic ? .classic : isStrict ? .utf8 : .fallback
    }
}
