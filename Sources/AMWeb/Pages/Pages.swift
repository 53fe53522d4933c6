internal import AMBytes
internal import AMCore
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

    /// The file with this path below `Sources/CWebUI/ui`.
    func file(_ path: String) -> HTTPResponse {
        guard let file = am_webui_find(path, path.utf8.count)?.pointee else {
            return Responses.error(404, "404 page not found")
        }
        let bytes = UnsafeRawBufferPointer(start: file.bytes, count: file.count)
        var digest = ContentDigest()
        digest.add(bytes: bytes)
        var response = Revalidation(request, options).respond(digest) {
            let headers = HTTPFields([.init("Content-Type", String(cString: file.media_type))])
            let whole = HTTPResponse(status: 200, headers: headers, body: .bytes(Array(bytes)))
            return Compression.isWanted(request) ? Compression.compress(whole, above: 256) : whole
        }
        // Names do not change with the content, so the browser must revalidate.
        response.headers.add("Cache-Control", "no-cache")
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
