import AMMessages
import AMNet
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMServer

/// Searches all that a server shows for secrets, which contain `MARK`, after each kind of failure.
/// `SecretSearchTests` in AMNotifyTests has each integration.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct SecretLeakTests {
    enum Failure: CaseIterable {
        case closedPort, echo, endlessRedirect, invalidRedirect, rejectedClient, template, reload

        /// A part of the error, which proves that the search reads it.
        var error: String {
            switch self {
            case .closedPort: "connection refused"
            case .echo, .template, .reload: "not understood"
            case .endlessRedirect: "stopped after 10 redirects"
            case .invalidRedirect: "failed to parse Location header"
            case .rejectedClient: "cannot fetch token"
            }
        }
    }

    /// The receivers' services, their token endpoint and a collector of spans.
    private final class Services: Sendable {
        private let server: HTTPServer
        let address: String
        let spans = ConditionLock<[UInt8]>([])

        init(_ failure: Failure) throws {
            let configuration = HTTPServerConfiguration(listen: [.address("127.0.0.1:0")])
            server = HTTPServer(configuration: configuration) { [spans] request, responder in
                guard request.target == "/v1/traces" else {
                    return responder.respond(Self.response(to: request, failure))
                }
                spans.change { $0 += request.body }
                responder.respond(HTTPResponse(status: 200))
            }
            address = try server.start()[0]
        }

        deinit { server.stop(deadlineMilliseconds: 0) }

        private static func response(to request: HTTPRequest, _ failure: Failure) -> HTTPResponse {
            func response(_ status: Int, _ header: String, _ value: String, _ body: String = "")
                -> HTTPResponse
            {
                HTTPResponse(
                    status: status, headers: HTTPFields([.init(header, value)]),
                    body: .bytes(Array(body.utf8)))
            }
            if request.target == "/token", failure != .rejectedClient {
                return response(200, "Content-Type", "application/json", #"{"access_token":"MARK-access"}"#)
            }
            switch failure {
            case .endlessRedirect: return response(307, "Location", "/next?key=MARK-of-redirect")
            case .invalidRedirect: return response(307, "Location", "http://127.0.0.1:MARK-of-redirect/")
            default:
                let headers = request.headers.all.map { "\($0.name): \($0.value)" }
                let echo = [request.target] + headers + [String(decoding: request.body, as: UTF8.self)]
                return response(
                    400, "Content-Type", "text/html", "not understood: \(echo.joined(separator: "\n"))")
            }
        }
    }

    /// A port that refuses connections, and that no other process can take.
    private final class ClosedPort {
        private let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        private(set) var address = ""

        init() throws {
            var name = sockaddr_in()
            name.sin_family = sa_family_t(AF_INET)
            name.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
            var length = socklen_t(MemoryLayout<sockaddr_in>.size)
            let isBound = withUnsafeMutablePointer(to: &name) {
                $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                    bind(descriptor, $0, length) == 0 && getsockname(descriptor, $0, &length) == 0
                }
            }
            try #require(isBound)
            address = "127.0.0.1:\(UInt16(bigEndian: name.sin_port))"
        }

        deinit { close(descriptor) }
    }

    /// Each integration has its own group, because a final error is logged only when its flush has ended.
    private static func configuration(_ failure: Failure, to host: String, services: String) -> String {
        let oauth2 =
            "oauth2: {client_id: me, client_secret: MARK-client, token_url: 'http://\(services)/token'}"
        let text = failure == .template ? "{{ humanizeDuration .AckURL }}" : "{{ .AckURL }}"
        return """
            route:
              receiver: a
              group_wait: 1ms
              routes:
                - {receiver: a, continue: true}
                - {receiver: b, continue: true}
                - {receiver: c, continue: true}
                - {receiver: d}
            receivers:
              - name: a
                slack_configs: [{api_url: 'http://\(host)/services/MARK-path', channel: c, text: '\(text)'}]
              - name: b
                telegram_configs: [{api_url: 'http://\(host)', bot_token_file: token, chat_id: 1, message: m}]
              - name: c
                webhook_configs:
                  - url: http://me:MARK-password@\(host)/hook?key=MARK-key
                    http_config: {http_headers: {X-Api: {secrets: [MARK-header]}}}
              - name: d
                jira_configs:
                  - {api_url: 'http://\(host)/', project: P, issue_type: T, http_config: {\(oauth2)}}
            tracing: {endpoint: '\(services)', client_type: http, insecure: true, sampling_fraction: 1}
            event_recorder:
              file_outputs: [{path: events}]
              webhook_outputs: [{url: 'http://\(host)/events?key=MARK-key', max_retries: 1}]

            """
    }

    @Test(arguments: Failure.allCases)
    func `no secret is in the log, the status, the history, the spans or the events`(failure: Failure)
        async throws
    {
        let (services, closed, directory) = (try Services(failure), try ClosedPort(), TestDirectory())
        directory.write("token", "1:MARK-in-file\n")
        directory.write("keys", String(repeating: "MARK", count: 16) + "\n")
        let configuration = Self.configuration(
            failure, to: failure == .closedPort ? closed.address : services.address,
            services: services.address)
        let flags = ["--enable-feature=event-recorder", "--web.ack-key-file=\(directory.path)/keys"]
        let node = try TestNode(configuration, flags, in: directory)
        func isLogged(_ parts: String...) -> Bool {
            node.log.all.contains { line in parts.allSatisfy { line.contains($0) } }
        }
        var shown: [String: String] = [:]
        if failure == .reload {
            directory.write(
                "alertmanager.yml",
                configuration.replacing("channel: c", with: "MARK-header") + "MARK-header: 1\n")
            shown["reload"] = try await node.send("POST", "/-/reload").text
            #expect(shown["reload"]?.contains("field <secret> not found") == true)
        }
        _ = try await node.post("A")
        let history = "/api/amserver/v1/history"
        try await pollWhile {
            !["slack[0]", "telegram[0]", "webhook[0]", "jira[0]", "Events were dropped"].allSatisfy {
                isLogged($0)
            }
        }
        try await pollWhile { try await !node.get(history).text.contains(failure.error) }
        let paths = [
            history, "/api/v2/status", "/api/v2/receivers", "/api/amserver/v1/bootstrap",
            "/api/amserver/v1/explain?filter=alertname%3DA", "/metrics",
        ]
        for path in paths {
            let response = try await node.get(path)
            #expect(response.status == 200, "\(path): \(response.text)")
            shown[path] = response.text
        }
        node.server.stop()
        shown["log"] = node.log.all.joined()
        shown["events"] = String(decoding: directory.read("events"), as: UTF8.self)
        shown["spans"] = String(decoding: services.spans.withLock { $0 }, as: UTF8.self)
        withExtendedLifetime(closed) {}
        for name in ["log", "spans"] { #expect(shown[name]?.contains(failure.error) == true, "\(name)") }
        if failure == .rejectedClient {
            #expect(shown["log"]?.contains("grant_type=") == true)
            #expect(shown["spans"]?.contains("grant_type=") == false, "a span quotes the token endpoint")
        }
        #expect(shown["events"]?.contains("alertCreated") == true)
        #expect(isLogged("humanizeDuration", "<secret>") == (failure == .template))
        for (name, text) in shown {
            // A link has no mark, because it is signed.
            let lines = text.utf8.split(separator: 0x0A).map { String(decoding: $0, as: UTF8.self) }
            #expect(lines.filter { $0.contains("MARK") || $0.contains(/\/ack\/[\w-]{20}/) } == [], "\(name)")
        }
    }
}
