import AMClient
import AMMessages
import AMText

extension ToolCommand {
    static var ping: ToolCommand {
        leaf(
            "ping",
            """
            Check that the server responds.

            Any HTTP status or TLS alert counts, so no route prefix and no credentials are needed. It sends \
            no credentials, uses no proxy and does not verify the server's certificate.
            """,
            flags: [
                .toggle(
                    "find-server", \.findsServer,
                    help:
                        "If no URL is set, try the listen addresses of the running servers instead of the default."
                )
            ], action: Tool.ping)
    }
}

// `amtool ping`, which is the health check of the container image.
extension Tool {
    func ping() async throws(ToolError) {
        guard options.url.isEmpty else { return try await ping(options.url) }
        let found: [String] = options.findsServer ? ServerProcesses(files: system.files).urls : []
        var failures: [String] = []
        // If the server has another address, a neighbour on the default one must not respond in its place.
        for url in found.isEmpty ? [Self.defaultURL] : found {
            do throws(ToolError) {
                return try await ping(url)
            } catch {
                failures.append(error.text)
            }
        }
        throw ToolError(failures.joined(separator: "\n"), hasBlankLine: false)
    }

    /// Succeeds on any HTTP or TLS response. The health check has none of the server's settings, so a route
    /// prefix (404), a password (401) or a required client certificate must not fail it.
    private func ping(_ url: String) async throws(ToolError) {
        let server: String
        do throws(ClientError) {
            server = try APIAddress(url).root
        } catch {
            throw ToolError(error.description)
        }
        var request: OutgoingRequest = OutgoingRequest(
            method: "GET", url: server + "/-/healthy",
            timeoutMilliseconds: max(1, Int(clamping: options.timeout.nanoseconds / 1_000_000)))
        // The request has no credentials, so it does not matter who receives it.
        request.options.tls.insecureSkipVerify = true
        // Use TLS 1.2. TLS 1.3 rejects a missing client certificate only after the handshake, and the TCP
        // reset often arrives before that TLS alert. A server without TLS 1.2 sends a TLS alert, which counts
        // as a response too.
        request.options.tls.maxVersion = "TLS12"
        request.options.followRedirects = false

        switch await system.makeTransport()(request) {
        case .success(let response): write("\(server) responds: HTTP status \(response.status)\n")
        case .failure(let failure) where Self.isResponse(failure):
            write("\(server) responds: \(failure.cause)\n")
        case .failure(let failure): throw ToolError(failure.text, hasBlankLine: false)
        }
    }

    /// Whether the server sent a TLS alert, or plain HTTP in reply to a TLS handshake.
    private static func isResponse(_ failure: TransportFailure) -> Bool {
        failure.cause.hasPrefix("remote error: tls:")
            || failure.cause.hasPrefix("http: server gave HTTP response")
    }
}
