package import AMText

/// The URL of a server's API, and the user to authenticate as.
package struct APIAddress: Sendable {
    /// The URL of the API, without credentials or a trailing slash.
    package let text: String
    /// The URL of the server, without credentials or a trailing slash.
    package let root: String
    /// The user and password of the given URL, or nil if there are none.
    package let user: GoURL.User?

    /// Reads the URL of a server: `http://host:9093/prefix`, `host:9093` or `/prefix`. The defaults are
    /// `http` and `localhost:9093`.
    /// - Throws: `ClientError` with Go's message.
    package init(_ url: String) throws(ClientError) {
        let isWhole = url.contains("://") || url.hasPrefix("/")
        do throws(URLError) {
            var parsed = try GoURL(parsing: isWhole ? url : "http://" + url)
            if parsed.scheme.isEmpty { parsed.scheme = "http" }
            if parsed.host.isEmpty { parsed.host = "localhost:9093" }
            user = parsed.user
            var path = parsed.path[...]
            while path.hasSuffix("/") { path.removeLast() }
            var api = GoURL()
            api.scheme = parsed.scheme
            api.host = parsed.host
            api.setPath(String(path))
            root = api.description
            api.setPath(path + "/api/v2")
            text = api.description
        } catch {
            throw ClientError(.setup, error.text)
        }
    }
}
