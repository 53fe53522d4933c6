import AMSystem
import AMText

/// Posts alerts to every node of a cluster, as Prometheus does. Send a silence to one node instead: the nodes
/// share it, and each post would create another.
public struct AlertmanagerCluster: Sendable {
    private enum Event: Sendable {
        case ended(node: Int, failure: ClientError?)
        case waited
    }

    /// How long a post waits for the other nodes after one has accepted it, in seconds.
    private static let maxWait: Int64 = 2

    /// A client for each node, in the given order.
    public let clients: [AlertmanagerClient]
    /// Returns after `maxWait`, or when the task is cancelled. Tests replace it.
    var wait: @Sendable () async -> Void = { await Tasks.sleep(for: .seconds(maxWait)) }

    /// Creates a client for each URL. Name each node, and not a load balancer.
    /// - Throws: `ClientError` if there is no URL, or a client cannot be created.
    public init(_ urls: [String], options: ClientOptions = ClientOptions()) throws(ClientError) {
        try self.init(
            clients: urls.map { (url) throws(ClientError) in try AlertmanagerClient(url, options: options) })
    }

    /// Uses existing clients, which may have different options or transports.
    /// - Throws: `ClientError` if there is no client.
    public init(clients: [AlertmanagerClient]) throws(ClientError) {
        guard !clients.isEmpty else { throw ClientError(.setup, "a cluster needs at least one node") }
        self.clients = clients
    }

    /// Posts alerts to all nodes at once. After one has accepted them, it waits up to two seconds for the
    /// others, because Alertmanager's nodes do not share alerts, and one would miss a resolution.
    /// - Returns: The errors of the nodes that did not accept the alerts. Each description names its node.
    /// - Throws: `ClientError` if no node accepts them. It has the kind of the first rejection, or else of the
    ///   first node's error, and describes all errors.
    @discardableResult
    public func post(_ alerts: [PostableAlert]) async throws(ClientError) -> [ClientError] {
        let failures: [ClientError] = zip(clients, await outcomes(of: alerts)).compactMap { client, failure in
            failure.map { $0.described(as: "\(client.root): \($0)") }
        }
        guard failures.count == clients.count else { return failures }
        let rejection: ClientError? = failures.first { if case .refused = $0.kind { true } else { false } }
        let main: ClientError = failures.first(where: \.isCancelled) ?? rejection ?? failures[0]
        throw main.described(
            as: "no node accepted the alerts: " + failures.map(\.description).joined(separator: "; "))
    }

    /// The error of each node, or nil where it accepted the alerts.
    private func outcomes(of alerts: [PostableAlert]) async -> [ClientError?] {
        await withTaskGroup(of: Event.self) { group in
            for (node, client) in clients.enumerated() {
                group.addTask {
                    do throws(ClientError) {
                        try await client.post(alerts)
                        return .ended(node: node, failure: nil)
                    } catch {
                        return .ended(node: node, failure: error)
                    }
                }
            }
            let late: ClientError = ClientError(.timeout, "no response \(Self.maxWait)s after another node's")
            var outcomes: [ClientError?] = clients.map { _ in late }
            var pending: Int = clients.count
            var isWaiting: Bool = false
            while pending > 0, case .ended(let node, let failure)? = await group.next() {
                outcomes[node] = failure
                pending -= 1
                guard failure == nil, pending > 0, !isWaiting else { continue }
                isWaiting = true
                group.addTask {
                    await wait()
                    return .waited
                }
            }
            group.cancelAll()
            return outcomes
        }
    }
}
