import AMBytes
import AMConfig
import AMCore
import AMGossip
import AMMessages
import AMNet
import AMNotify
import AMSystem
import AMText
import AMWeb

/// The cluster that the flags describe. Its sockets are open, but nothing has been sent yet.
struct ClusterSetup {
    let connection: ClusterConnection
    /// The cluster settings for the engine.
    let settings: ClusterSettings
    let transport: GossipTransport

    /// Opens the sockets. Returns nil if the flags disable clustering.
    /// - Throws: `StartFailure` with Alertmanager's error message.
    /// Source: cluster/cluster.go Create.
    static func open(
        _ given: ClusterOptions, _ admission: ClusterAdmission, _ inbox: Inbox, at started: Timestamp,
        environment: [String: String], log: @escaping @Sendable (LogLine) -> Void
    ) throws(StartFailure) -> ClusterSetup? {
        guard !given.listenAddress.isEmpty else { return nil }
        var options = given
        if admission.isolationWarning != nil { options.peers = [] }
        try checkIntervals(options)
        let tls = try gossipTLS(admission.tls, environment)
        do throws(GossipTransportError) {
            let addresses = try GossipAddresses(
                listen: options.listenAddress, advertise: options.advertiseAddress)
            try PeerResolver.check(given.peers)
            let label = Array(options.label.utf8)
            guard label.count <= GossipLimits.label else {
                throw GossipTransportError(
                    "create memberlist: could not use \(Quote.quote(options.label)) as a label: too long")
            }
            guard (options.namePrefix + options.peerName).utf8.count <= GossipLimits.name else {
                throw GossipTransportError("the peer name is longer than \(GossipLimits.name) bytes")
            }
            var settings = GossipTransportSettings(host: addresses.host, port: addresses.port)
            settings.label = label
            settings.streamTimeout = Nanoseconds(options.tcpTimeout.nanoseconds)
            settings.tls = tls
            settings.notice = { notice in
                log(LogLine(notice.isWarning ? .warn : .debug, notice.text, component: "cluster"))
            }
            let transport = try GossipTransport(settings)
            let advertised = try advertised(options, addresses, transport, log)
            var gossip = GossipSettings(name: name(options, started), advertised: advertised)
            gossip.bindPort = transport.boundEndpoint.port
            gossip.form = WireForm(label: label)
            gossip.apply(options)
            var cluster = ClusterSettings(gossip, options)
            cluster.usesTLS = tls != nil
            cluster.warning = admission.isolationWarning
            return ClusterSetup(
                connection: ClusterConnection(
                    transport,
                    ClusterConnection.Options(
                        advertised: advertised, resolveTimeout: options.resolveTimeout, usesTLS: tls != nil),
                    inbox, log: log),
                settings: cluster, transport: transport)
        } catch {
            throw StartFailure("unable to initialize gossip mesh: \(error.text)")
        }
    }

    private static func checkIntervals(_ options: ClusterOptions) throws(StartFailure) {
        try ServerOptions.checkPositive(
            [
                ("PeerTimeout", "cluster.peer-timeout", options.peerTimeout),
                ("PeersResolveTimeout", "cluster.peers-resolve-timeout", options.resolveTimeout),
                ("GossipInterval", "cluster.gossip-interval", options.gossipInterval),
                ("PushPullInterval", "cluster.pushpull-interval", options.pushPullInterval),
                ("TCPTimeout", "cluster.tcp-timeout", options.tcpTimeout),
                ("ProbeTimeout", "cluster.probe-timeout", options.probeTimeout),
                ("ProbeInterval", "cluster.probe-interval", options.probeInterval),
                ("ReconnectInterval", "cluster.reconnect-interval", options.reconnectInterval),
                ("PeerReconnectTimeout", "cluster.reconnect-timeout", options.reconnectTimeout),
            ], " when clustering is enabled")
    }

    /// Reads the file of `--cluster.tls-config`.
    static func readTLS(_ path: String) throws(StartFailure) -> ClusterTLSSettings {
        do throws(ConfigError) {
            return try ClusterTLSSettings(path: path, files: .system)
        } catch {
            throw tlsFailure(error)
        }
    }

    private static func gossipTLS(
        _ settings: ClusterTLSSettings?, _ environment: [String: String]
    ) throws(StartFailure) -> GossipTLS? {
        guard let settings else { return nil }
        do throws(ConfigError) {
            let client = try HTTPClientOptions.TLS(settings.client, .system)
            return GossipTLS(
                server: {
                    do throws(ConfigError) {
                        guard let material = try settings.server.material(.system) else {
                            return .failure(HTTPServerError(.tls, "TLS config is not present"))
                        }
                        return .success(ServerTLS(settings.server, material))
                    } catch {
                        return .failure(HTTPServerError(.tls, error.text))
                    }
                }, client: client, environment: environment)
        } catch {
            throw tlsFailure(error)
        }
    }

    private static func tlsFailure(_ error: ConfigError) -> StartFailure {
        StartFailure("unable to initialize TLS transport configuration for gossip mesh: \(error.text)")
    }

    private static func name(_ options: ClusterOptions, _ started: Timestamp) -> NodeName {
        var generator = SystemRandomNumberGenerator()
        let name = options.peerName.isEmpty ? ULID.make(at: started, using: &generator) : options.peerName
        return NodeName(options.namePrefix + name)
    }

    /// Returns the address that peers connect to. If none can be determined and the node has no peers, falls
    /// back to 127.0.0.1.
    private static func advertised(
        _ options: ClusterOptions, _ addresses: GossipAddresses, _ transport: GossipTransport,
        _ log: (LogLine) -> Void
    ) throws(GossipTransportError) -> Endpoint {
        func report(_ level: LogLevel, _ text: String, _ fields: [LogField] = []) {
            log(LogLine(level, text, component: "cluster", fields))
        }
        let found: GossipAddresses.Advertised
        do throws(GossipTransportError) {
            found = try addresses.advertised(
                bound: transport.boundEndpoint, machine: .current(), allowsPublic: options.allowsPublicAddress
            )
        } catch {
            guard options.peers.isEmpty, let own = IPAddress([127, 0, 0, 1]) else {
                throw GossipTransportError(
                    "create memberlist: failed to get final advertise address: \(error.text)")
            }
            report(.warn, "couldn't deduce an advertise address: \(error.text)")
            return Endpoint(own, transport.boundEndpoint.port)
        }
        let endpoint = found.endpoint
        if GossipAddresses.isUnroutable(endpoint, forPeers: options.peers) {
            let address = LogField("addr", "\(endpoint.address)")
            report(.warn, "this node advertises itself on an unroutable address", [address])
            report(.warn, "this node will be unreachable in the cluster")
            report(.warn, "provide --cluster.advertise-address as a routable IP address or hostname")
        } else if found.isDiscovered {
            let fields = [
                LogField("addr", "\(endpoint.address)"), LogField("port", .int(Int(endpoint.port))),
            ]
            report(.info, "setting advertise address explicitly", fields)
        }
        return endpoint
    }
}

extension GossipSettings {
    fileprivate mutating func apply(_ options: ClusterOptions) {
        gossipInterval = Nanoseconds(options.gossipInterval.nanoseconds)
        pushPullInterval = Nanoseconds(options.pushPullInterval.nanoseconds)
        streamTimeout = Nanoseconds(options.tcpTimeout.nanoseconds)
        probeTimeout = Nanoseconds(options.probeTimeout.nanoseconds)
        probeInterval = Nanoseconds(options.probeInterval.nanoseconds)
        adapt(toPeers: options.peers.count)
    }
}

extension ClusterSettings {
    fileprivate init(_ gossip: GossipSettings, _ options: ClusterOptions) {
        self.init(gossip: gossip, peers: options.peers)
        peerTimeout = options.peerTimeout
        settleTimeout = options.settleTimeout
        reconnectInterval = options.reconnectInterval
        reconnectTimeout = options.reconnectTimeout
        sharesAlerts = options.sharesAlerts
    }
}
