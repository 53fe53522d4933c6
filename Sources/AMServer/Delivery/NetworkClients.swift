import AMBytes
import AMHTTPClient
import AMNet
import AMNotify
import AMSystem
import AMText
import AMWeb

/// The clients that send notifications: HTTP and mail.
struct NetworkClients: Sendable {
    let http: HTTPClient
    let mail: MailClient
    /// They end with the mail client.
    let sockets: WebSocketClient

    /// Clients that use the proxies and certificate authorities that the environment names, and no more
    /// descriptors than the budget gives them.
    init(environment: [String: String], budget: DescriptorBudget = .current()) {
        http = HTTPClient(limits: budget.clientLimits, environment: environment)
        mail = MailClient(environment: environment, connections: budget.mails, files: http.files)
        sockets = WebSocketClient(beside: mail, environment: environment)
    }

    /// Returns when both have opened the descriptors that they need. Later there may be none left.
    func prepare() {
        mail.prepare()
        let ready = Latch()
        // A request without a URL is sent nowhere: the client's thread refuses it as soon as it runs.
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

    /// Stops both at once and cancels what is in progress.
    func stop() {
        http.stop(graceMilliseconds: 0)
        mail.stop()
    }

    /// The connection to mail servers for integrations.
    func mailConnector(_ zone: Zone) -> MailConnector {
        let (mail, http) = (mail, http)
        var connector = MailConnector(hostname: ExternalURL.hostName(), zone: zone) { server in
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
