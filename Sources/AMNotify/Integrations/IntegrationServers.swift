import AMBytes
import AMConfig
import AMText

// `server` identifies the host that an integration sends to. Integrations of one kind with the same value are
// assumed to fail together. If the URL is read from a file, the file's path identifies the server.

extension WebhookSection {
    /// The host and port of the URL. They are found by splitting, because the URL may be a template and so
    /// cannot be parsed.
    package var server: String {
        guard urlFile.isEmpty else { return urlFile }
        let parts = url.revealed.split { $0 == "/" || $0 == "?" }
        guard !url.revealed.hasPrefix("{{"), parts.count > 1 else { return url.revealed }
        return parts[1].split(separator: "@").last?.lowercased() ?? ""
    }
}

extension EmailSection {
    package var server: String { smtp.smarthost?.host.lowercased() ?? "" }
}

extension SNSSection {
    package var server: String { apiURL.isEmpty ? signing.region : apiURL }
}

extension SlackSection {
    /// Empty for Slack itself, whatever its subdomain. Otherwise the host of another chat server that accepts
    /// Slack's message format.
    package var server: String {
        apiURL.host == "slack.com" || apiURL.host.hasSuffix(".slack.com") ? "" : apiURL.host
    }
}

extension MattermostSection {
    package var server: String { webhookURLFile.isEmpty ? webhookURL.host : webhookURLFile }
}

extension RocketchatSection {
    package var server: String { apiURL.host }
}

extension JiraSection {
    package var server: String { apiURL.host }
}

extension PagerDutySection {
    package var server: String { url.host }
}

extension OpsGenieSection {
    package var server: String { apiURL.host }
}

extension PushoverSection {
    package var server: String { apiURL.host == "api.pushover.net" ? "" : apiURL.host }
}

extension MatrixSection {
    var server: String { homeserverURL.host }
}

extension NtfySection {
    var server: String { serverURL.host }
}

extension WebURL? {
    /// The host with its port, or an empty string if there is no URL.
    fileprivate var host: String { self?.url.host.lowercased() ?? "" }
}
