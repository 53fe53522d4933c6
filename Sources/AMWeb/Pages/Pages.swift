internal import AMCore
internal import AMMessages
internal import AMText
internal import CWebUI

/// The web interface, whose files are part of the program.
struct Pages {
    /// Pages load nothing from other hosts and run no inline code. They may be shown in frames, as
    /// dashboards do. The web configuration file can replace the policy.
    static let securityPolicy =
        "default-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'self'; object-src 'none'"

    let options: WebOptions
    let request: HTTPRequest

    /// Whether there is a file with this path below `Sources/CWebUI/ui`.
    static func contains(_ path: String) -> Bool { am_webui_find(path, path.utf8.count) != nil }

    /// Responds with a file of the web interface: `index.html`, one of the bundles that it loads
    /// (`JoinedInterface`), or the file with this path below `Sources/CWebUI/ui`.
    func file(_ path: String) -> HTTPResponse {
        let joined = JoinedInterface.shared
        let found = path == "index.html" ? joined.page : joined.file(at: path)
        guard let file = found ?? InterfaceFile(embedded: path) else {
            return Responses.error(404, "404 page not found")
        }
        var response = Revalidation(request, options).respond(file.digest) {
            let headers = HTTPFields([.init("Content-Type", file.mediaType)])
            var whole = HTTPResponse(status: 200, headers: headers, body: .bytes(file.bytes))
            guard Compression.isWanted(request) else { return whole }
            guard let compressed = file.compressed else { return Compression.compress(whole, above: 256) }
            whole.body = .bytes(compressed)
            whole.headers.add("Content-Encoding", "gzip")
            return whole
        }
        // A bundle's path contains a digest of its content, so browsers may cache it forever. Other files
        // keep their path when they change, so browsers must revalidate them.
        let isNamedByContent = path.hasPrefix(joined.directory)
        response.headers.add("Cache-Control", isNamedByContent ? "max-age=31536000, immutable" : "no-cache")
        response.headers["Vary"] = "Accept-Encoding"
        response.headers.add("Content-Security-Policy", Self.securityPolicy)
        response.headers.add("Referrer-Policy", "same-origin")
        response.headers.add("X-Content-Type-Options", "nosniff")
        return response
    }

    /// Redirects `/ui/PAGE` to `/#/PAGE`. The location is relative, because a proxy may add to the path.
    func redirect(toPage page: String, _ target: RequestTarget) -> HTTPResponse {
        let root = String(repeating: "../", count: 1 + page.utf8.count { $0 == UInt8(ascii: "/") })
        return Responses.redirect(302, to: root + "#/" + URLEscape.path(page) + target.querySuffix, "GET")
    }
}
