import AMConfig
import AMCore
import AMNet
import AMText

/// Keeps the cluster port from bypassing the lock of the web port. A peer needs no login, and can read and change
/// alerts, silences and who is on call.
struct ClusterAdmission: Sendable {
    private let options: ClusterOptions
    /// The content of `--cluster.tls-config`, or nil without a file.
    let tls: ClusterTLSSettings?
    /// The web port's login at startup.
    private let login: WebLock?

    private static let waysOut: String =
        "Give all nodes mutual TLS with --cluster.tls-config=FILE (client_ca_file and client_auth_type: "
        + "RequireAndVerifyClientCert), or, if you trust the network, write --cluster.tls-config= with an empty value"

    /// Reads the TLS file. It creates no file, so a start that fails here does not look like an earlier run.
    /// - Parameter isNew: Whether the node has peers and no files of an earlier run.
    /// - Throws: If a new node may not contact its peers. It would never get the silences, and a rollout without
    ///   volumes would go on to stop the nodes that have them. Any other node starts, so that it can page.
    init(_ options: ClusterOptions, login: WebLock?, isNew: Bool) throws(StartFailure) {
        self.options = options
        self.login = login
        let hasTLS: Bool = !options.listenAddress.isEmpty && !options.tlsConfig.isEmpty
        tls = hasTLS ? try ClusterSetup.readTLS(options.tlsConfig) : nil
        if isNew, let reason = login.flatMap(rejection(despite:)) {
            throw StartFailure("this node cannot join its peers, because \(reason)")
        }
    }

    /// The warning of a node that may not contact the peers that it lists, or nil for any other node.
    var isolationWarning: String? {
        guard options.hasPeers, let reason = login.flatMap(rejection(despite:)) else { return nil }
        return "this node pages alone, without its peers, because \(reason)"
    }

    /// Whether strangers cannot connect to the cluster port.
    private var isProtected: Bool {
        GossipAddresses.isLoopback(options.listenAddress) || tls?.verifiesPeers == true
    }

    /// Returns why a server with this lock rejects all peers, or nil if it admits them.
    private func rejection(despite lock: WebLock) -> String? {
        guard lock == .loopback else {
            if isProtected || options.trustsNetwork { return nil }
            return "\(lock.text), and the cluster port would admit anybody. \(Self.waysOut)"
        }
        // A server without a cluster flag is taken to be alone.
        if options.hasFlag { return nil }
        return "\(lock.text), and no cluster flag is given. "
            + "To admit peers, set --cluster.listen-address=\(options.listenAddress)"
    }

    /// Applies the lock that the web port has at startup. Call it before the transport starts.
    func protect(_ transport: GossipTransport, isWebLocal: Bool, log: (LogLine) -> Void) {
        guard let lock: WebLock = login ?? (isWebLocal ? .loopback : nil) else { return }
        guard let reason = rejection(despite: lock) else { return warnIfOpen(despite: lock, log: log) }
        transport.rejectPeers(reason: reason)
        if let isolationWarning { log(LogLine(.warn, isolationWarning, component: "cluster")) }
    }

    /// Applies a login that is added to the web file while the server runs. Only a server without peers then rejects
    /// them, because one change of a shared file would otherwise split a whole cluster.
    func watch(
        _ control: WebAccessControl, for transport: GossipTransport, _ views: ViewPublisher,
        log: @escaping @Sendable (LogLine) -> Void
    ) {
        guard login == nil, !isProtected, control.hasFile else { return }
        control.whenLoginIsAdded { lock in
            guard !options.hasPeers, let reason = rejection(despite: lock) else {
                return warnIfOpen(despite: lock, log: log)
            }
            // Reject at once, because the view comes later. The first node of a cluster may list no peer.
            transport.rejectPeers(reason: reason)
            views.read { view in
                guard view.cluster?.peers.count ?? 0 > 1 else { return }
                transport.admitPeers()
                warnIfOpen(despite: lock, log: log)
            }
        }
        // Otherwise only a web request makes the server read the file, and a stranger could join before that.
        if !options.hasPeers, !options.trustsNetwork {
            transport.beforeAdmitting { [weak control] in control?.checkForLogin() }
        }
    }

    private func warnIfOpen(despite lock: WebLock, log: (LogLine) -> Void) {
        if isProtected { return }
        let message: String =
            "Anybody who reaches the cluster port can read and change alerts and silences, although "
            + "\(lock.text). Use mutual TLS: set --cluster.tls-config, with client_ca_file and client_auth_type: "
            + "RequireAndVerifyClientCert"
            + (rejection(despite: lock) == nil
                ? "" : ". Otherwise this node pages alone after a restart, and a new node does not start")
        log(LogLine(.warn, message, component: "cluster", [LogField("address", options.listenAddress)]))
    }
}
