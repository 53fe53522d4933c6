internal import AMModel
internal import AMText

/// The value of `.SilenceURL`.
enum SilenceLink {
    /// In bytes. Chats and mail clients reject or cut longer links.
    private static let maxSize: Int = 2_000

    /// Returns the URL of the form for a new silence on these alerts. If their names do not fit, it leads to the
    /// list of alerts instead, because a silence without the names would mute others too.
    static func url(for alerts: [LabelSet], below externalURL: String) -> String {
        let selector: SharedSelector = SharedSelector(alerts)
        let form: String = "\(externalURL)/#/silences/new?filter=\(filter(of: selector))"
        if selector.namePattern == nil || form.utf8.count <= maxSize { return form }
        return "\(externalURL)/#/alerts?filter=\(filter(of: SharedSelector([selector.labels])))"
    }

    private static func filter(of selector: SharedSelector) -> String {
        let texts: [String] = selector.matchers.map {
            Matcher.text(name: $0.name, op: $0.op, value: $0.value)
        }
        // Not every parser decodes `+` in a URL fragment as a space.
        return URLEscape.queryComponent("{\(texts.joined(separator: ","))}").replacing("+", with: "%20")
    }
}
