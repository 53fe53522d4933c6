import AMSystem
import AMText

/// The URL under which users reach this server.
enum ExternalURL {
    /// The URL for links, without a trailing slash, and its path, which is the default route prefix.
    /// - Throws: `StartFailure` with Alertmanager's error message.
    /// Source: cmd/alertmanager extURL.
    static func determine(_ given: String, listen: String) throws(StartFailure) -> (url: String, path: String)
    {
        var text = given
        if text.isEmpty {
            let port =
                listen.split(separator: ":", omittingEmptySubsequences: false).last.map(String.init) ?? ""
            text = "http://\(HostName.current()):\(port)/"
        }
        var url: GoURL
        do throws(URLError) {
            url = try GoURL(parsing: text)
        } catch {
            throw StartFailure("failed to determine external URL: \(error.text)")
        }
        guard url.scheme == "http" || url.scheme == "https" else {
            let quoted = Quote.quote(text)
            let message = "invalid \(Quote.quote(url.scheme)) scheme, only 'http' and 'https' are supported"
            throw StartFailure("failed to determine external URL: \(quoted): \(message)")
        }
        var path = url.path
        while path.hasSuffix("/") { path.removeLast() }
        if !path.isEmpty, !path.hasPrefix("/") { path = "/" + path }
        url.setPath(path)
        return (url.description, path)
    }

    /// The base of signed links, without a trailing slash.
    /// - Parameter given: The value of `--web.ack-url`. If it is empty, the external URL is used.
    static func baseOfLinks(_ given: String, external: String) throws(StartFailure) -> String {
        guard !given.isEmpty else { return external }
        guard let url = try? GoURL(parsing: given), ["http", "https"].contains(url.scheme), !url.host.isEmpty,
            !given.utf8.contains(where: { "?# ".utf8.contains($0) })
        else {
            throw StartFailure(
                "--web.ack-url must be an http or https URL without a query, not \(Quote.quote(given))")
        }
        return try determine(given, listen: "").url
    }
}
