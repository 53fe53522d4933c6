import AMConfig
import AMNotify

/// What a configuration loses on a system without a usable libcurl.
struct MissingLibcurl {
    let finding: ReviewFinding
    /// Whether the used receivers have integrations, and all of them need libcurl.
    let notifiesNobody: Bool

    /// Returns nil if the configuration makes no HTTP requests.
    /// - Parameter cause: Why libcurl cannot be used, and what to install.
    init?(_ configuration: Configuration<any Integration>, recordsEvents: Bool, cause: String) {
        let used = Set<String>(configuration.usedReceivers)
        // Only email works without HTTP, unless it has to fetch a token.
        let working: Int = configuration.entries(of: EmailSection.self).count { email in
            guard case .index(let receiver) = email.path.steps[1] else { return false }
            return used.contains(configuration.receivers[receiver].name)
                && email.entry.smtp.authXOAuth2 == nil
        }
        let failing: Int = configuration.usedIntegrationCount - working
        var losses: [String] = []
        if failing > 0 { losses.append("notifications that need HTTP") }
        if configuration.tracing != nil { losses.append("traces") }
        if recordsEvents, !configuration.eventRecorder.webhooks.isEmpty {
            losses.append("events for webhooks")
        }
        if losses.isEmpty { return nil }
        notifiesNobody = failing > 0 && working == 0
        finding = ReviewFinding(
            .error, "libcurl-missing", at: ConfigPath(),
            "\(losses.joined(separator: " and ")) cannot be sent, because \(cause)",
            suggestion: "Then restart the server.")
    }
}
