import AMHTTPClient
import AMMessages
import AMNet
import AMNotify
import AMSystem
import AMText
import AMWeb

/// The clients that send notifications: HTTP and email.
struct NetworkClients: Sendable {
    let http: HTTPClient
    let mail: MailClient
    /// Stopping the mail client also closes these WebSockets.
    let sockets: WebSocketClient

    /// Creates clients that use the proxies and CAs from the environment variables, and stay within the file
    /// descriptor budget.
    init(environment: [String: String], budget: DescriptorBudget = .current()) {
        http = HTTPClient(limits: budget.clientLimits, environment: environment)
        mail = MailClient(
            environment: environment, connections: budget.mails, files: http.files, names: http.names)
        sockets = WebSocketClient(beside: mail, environment: environment)
    }

    /// Waits until the HTTP and mail clients have opened the file descriptors that they need. Call this at
    /// startup, because the process may run out of descriptors later.
    func prepare() {
        mail.prepare()
        let ready = Latch()
        // Submit a request without a URL, which is sent nowhere. The client's thread rejects it, and that
        // shows that the thread is running.
        http.send(OutgoingRequest(method: "GET", url: "")) { _ in ready.open() }
        ready.wait()
    }

    /// The counts of connections to receivers, by kind of integration.
    var dials: [String: DialSnapshot] {
        http.dialCounts.mapValues { counts in
            var snapshot = DialSnapshot()
            snapshot.attempted = counts.attempted
            snapshot.established = counts.established
            snapshot.closed = counts.closed
            for (reason, count) in counts.failed { snapshot.failed[reason.rawValue] = count }
            return snapshot
        }
    }

    /// Stops the clients immediately and cancels requests in flight.
    func stop() {
        http.stop(graceMilliseconds: 0)
        mail.stop()
    }

    /// Returns the object through which integrations connect to mail servers.
    func mailConnector(_ zone: Zone) -> MailConnector {
        let (mail, http) = (mail, http)
        var connector = MailConnector(hostname: HostName.current(), zone: zone) { server in
            do throws(TransportFailure) {
                return .success(try await mail.connect(server))
            } catch {
                return .failure(error)
            }
        }
        connector.token = { options, userAgent, milliseconds in
            do throws(TransportFailure) {
                let text = try await http.authorization(
                    options, userAgent: userAgent, timeoutMilliseconds: milliseconds)
                return .success(LoginToken(authorization: text) { http.forget(text, of: options) })
            } catch {
                return .failure(error)
            }
        }
        return connector
    }
}
