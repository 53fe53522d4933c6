internal import AMBytes
package import AMConfig
import AMMessages
internal import AMText

/// Warns about services that are or will be discontinued, and suggests what to do. The paths of the findings
/// are relative to the integration's entry.
enum EndingServices {
    /// Whether a host is one of the domains, or below one.
    private static func isHost(_ url: WebURL?, below domains: String...) -> Bool {
        guard let host = url?.url.host.lowercased() else { return false }
        let name = host.split(separator: ":").first.map(String.init) ?? host
        return domains.contains { name == $0 || name.hasSuffix("." + $0) }
    }

    private static func ends(
        _ key: String, _ message: String, _ severity: ReviewFinding.Severity = .warning, suggestion: String
    ) -> [ReviewFinding] {
        [ReviewFinding(severity, "service-ends", at: ConfigPath().key(key), message, suggestion: suggestion)]
    }

    /// Warns about a webhook of an Office 365 connector.
    /// - Parameter isInFile: Whether an `msteams_configs` entry has its URL in a file. That is only a note, because
    ///   the file is not read, and may name a workflow.
    /// Source: Microsoft 365 developer blog, "Retirement of Office 365 connectors within Microsoft Teams".
    fileprivate static func connector(_ url: WebURL?, isInFile: Bool = false) -> [ReviewFinding] {
        let isConnector = isHost(
            url, below: "webhook.office.com", "outlook.office.com", "outlook.office365.com")
        guard isConnector || isInFile else { return [] }
        return ends(
            isInFile ? "webhook_url_file" : "webhook_url",
            "Office 365 connectors ended in May 2026: nobody gets what is sent "
                + (isInFile ? "to one" : "there"),
            isInFile ? .note : .warning,
            suggestion: "Make a workflow in Teams (When a Teams webhook request is received) and give its "
                + "address to msteamsv2_configs.")
    }

    /// Reports a URL at `logic.azure.com`, which Teams retires for workflows. This is a note and not a
    /// warning, because the URL may belong to an Azure Logic App, which still works.
    fileprivate static func oldWorkflow(_ url: WebURL?) -> [ReviewFinding] {
        guard isHost(url, below: "logic.azure.com") else { return [] }
        return ends(
            "webhook_url",
            "if this is a workflow of Teams, it may have stopped: their addresses at logic.azure.com were to "
                + "end on 30 November 2025", .note,
            suggestion: "Open the workflow, and put its current address here.")
    }

    /// Source: Atlassian, "End of sales and support for Opsgenie".
    fileprivate static func opsGenie(_ url: WebURL?) -> [ReviewFinding] {
        guard isHost(url, below: "opsgenie.com") else { return [] }
        return ends(
            "api_url", "OpsGenie ends on 5 April 2027",
            suggestion:
                "Move to Jira Service Management, which understands opsgenie_configs: api_url is then "
                + "https://api.atlassian.com/jsm/ops/integration/, api_key that of an API integration there.")
    }

    /// Source: Microsoft, "Exchange Online to retire Basic auth for Client Submission (SMTP AUTH)".
    fileprivate static func passwordAtExchangeOnline(_ section: EmailSection) -> [ReviewFinding] {
        let hosts = ["smtp.office365.com", "smtp-legacy.office365.com", "smtp.outlook.office365.com"]
        let hasPassword = !section.smtp.authPassword.isEmpty || !section.smtp.authPasswordFile.isEmpty
        guard let host = section.smtp.smarthost?.host.lowercased(), hosts.contains(host), hasPassword,
            section.smtp.authXOAuth2 == nil, !section.smtp.authUsername.isEmpty
        else { return [] }
        return ends(
            "smarthost",
            "Exchange Online turns the login with a password off at the end of December 2026, unless an "
                + "administrator turns it on again; in 2027 it says when it ends for good",
            suggestion: "Log in with OAuth 2.0 (auth_xoauth2), or send through a relay that needs no "
                + "password there.")
    }
}

extension MSTeamsSection {
    package func review() -> [ReviewFinding] {
        EndingServices.connector(webhookURL, isInFile: !webhookURLFile.isEmpty)
    }
}

extension MSTeamsV2Section {
    package func review() -> [ReviewFinding] {
        EndingServices.connector(webhookURL) + EndingServices.oldWorkflow(webhookURL)
    }
}

extension OpsGenieSection {
    package func review() -> [ReviewFinding] { EndingServices.opsGenie(apiURL) }
}

extension EmailSection {
    package func review() -> [ReviewFinding] { EndingServices.passwordAtExchangeOnline(self) }
}
