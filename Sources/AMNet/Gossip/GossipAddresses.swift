package import AMBytes
import AMGossip
import AMSystem
import AMText

/// Where a node listens for gossip, and the address that it advertises to its peers, from the flags.
/// Source: cluster/cluster.go Create; cluster/advertise.go.
package struct GossipAddresses: Sendable, Equatable {
    /// The host to listen on, without brackets. An empty string or a host name means all addresses.
    package let host: String
    /// The port to listen on, or 0 for any free port.
    package let port: UInt16
    /// `--cluster.advertise-address`, or nil if it is not set.
    package let configured: Endpoint?

    /// The address that peers are given.
    package struct Advertised: Sendable, Equatable {
        package var endpoint: Endpoint
        /// Whether the address was taken from a network interface, because the listen address is a wildcard.
        package var isDiscovered: Bool
    }

    /// Reads `--cluster.listen-address` and `--cluster.advertise-address`.
    /// - Throws: Alertmanager's error message, which follows `unable to initialize gossip mesh: `.
    package init(listen: String, advertise: String) throws(GossipTransportError) {
        let hostPort = try Self.split(listen, "invalid listen address: ")
        host = hostPort.host
        let number = try Self.number(hostPort.port, of: listen)
        guard let port = UInt16(exactly: number) else {
            throw GossipTransportError(
                "create memberlist: could not set up network transport: failed to obtain an address: "
                    + "failed to start TCP listener on \(Quote.quote(hostPort.host)) port \(number): "
                    + "listen tcp \(listen): bind: invalid argument")
        }
        self.port = port
        if advertise.isEmpty {
            configured = nil
            return
        }
        let parts = try Self.split(advertise, "invalid advertise address: ")
        let advertisedNumber = try Self.number(parts.port, of: advertise)
        if parts.host.isEmpty {
            self.configured = nil
            return
        }
        guard let address = IPAddress(literal: parts.host) else {
            throw GossipTransportError(
                "create memberlist: failed to get final advertise address: "
                    + "failed to parse advertise address \(Quote.quote(parts.host))")
        }
        guard let advertisedPort = UInt16(exactly: advertisedNumber) else {
            throw Self.badPort(advertise, parts.port, "value out of range")
        }
        self.configured = Endpoint(address, advertisedPort)
    }

    private static func split(
        _ text: String, _ prefix: String
    ) throws(GossipTransportError) -> (host: String, port: String) {
        do throws(HTTPServerError) {
            let parts = try ListenAddress(text)
            return (parts.host, parts.port)
        } catch {
            let message = error.text.hasPrefix("listen tcp: ") ? String(error.text.dropFirst(12)) : error.text
            throw GossipTransportError(prefix + message)
        }
    }

    /// Parses the port of an address. Source: Go strconv.Atoi.
    private static func number(_ digits: String, of address: String) throws(GossipTransportError) -> Int {
        let bare = digits.utf8.first == 0x2B || digits.utf8.first == 0x2D ? digits.dropFirst() : digits[...]
        guard !bare.isEmpty, bare.utf8.allSatisfy({ (0x30...0x39).contains($0) }) else {
            throw badPort(address, digits, "invalid syntax")
        }
        guard let number = Int(digits) else { throw badPort(address, digits, "value out of range") }
        return number
    }

    private static func badPort(_ address: String, _ digits: String, _ why: String) -> GossipTransportError {
        GossipTransportError(
            "address \(address): invalid port: strconv.Atoi: parsing \(Quote.quote(digits)): \(why)")
    }

    /// Returns the address to advertise, which is the first of these that exists:
    /// 1. `--cluster.advertise-address`.
    /// 2. The listen address, unless it is a wildcard.
    /// 3. The machine's first private address.
    /// 4. The machine's first public address, but only with `allowsPublic`.
    /// - Throws: Alertmanager's error message.
    package func advertised(
        bound: Endpoint, machine: MachineAddresses, allowsPublic: Bool
    ) throws(GossipTransportError) -> Advertised {
        if let configured {
            let port = configured.port == 0 ? bound.port : configured.port
            return Advertised(endpoint: Endpoint(configured.address, port), isDiscovered: false)
        }
        guard bound.address.isUnspecified else { return Advertised(endpoint: bound, isDiscovered: false) }
        let found = machine.firstPrivate ?? (allowsPublic ? machine.firstPublic : nil)
        guard let found else {
            throw GossipTransportError(
                allowsPublic
                    ? "no private/public IP found, explicit advertise addr not provided"
                    : "no private IP found, explicit advertise addr not provided")
        }
        return Advertised(endpoint: Endpoint(found, bound.port), isDiscovered: true)
    }

    /// Whether a value of `--cluster.advertise-address` names no machine, as `0.0.0.0:9094` and `:9094` do.
    package static func isUnspecified(_ address: String) -> Bool {
        let host: String = (try? ListenAddress(address))?.host ?? address
        return host.isEmpty || IPAddress(literal: host)?.isUnspecified == true
    }

    /// Whether a value of `--cluster.listen-address` keeps other machines out.
    package static func isLoopback(_ address: String) -> Bool {
        (try? ListenAddress(address)).flatMap { IPAddress(literal: $0.host) }?.isLoopback == true
    }

    /// Whether peers on other machines cannot reach the advertised address. `peers` are the configured peers.
    package static func isUnroutable(_ endpoint: Endpoint, forPeers peers: [String]) -> Bool {
        guard endpoint.address.isUnspecified || endpoint.address.isLoopback else { return false }
        return peers.contains { peer in
            let host = (try? ListenAddress(peer))?.host ?? peer
            guard let address = IPAddress(literal: host) else {
                return !host.lowercased().utf8.elementsEqual("localhost".utf8)
            }
            return !address.isLoopback
        }
    }
}
