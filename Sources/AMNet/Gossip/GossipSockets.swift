import AMBytes
import AMGossip
import AMSystem
import CCurl
import Glibc

/// The bound sockets of a node: one that listens for streams and, without TLS, one for datagrams on the same
/// port.
struct GossipSockets {
    let listener: CInt
    /// Nil with TLS.
    let packets: CInt?
    let endpoint: Endpoint
    /// Whether the sockets are IPv6 sockets. If they listen on all addresses, they also accept IPv4.
    let isV6: Bool

    /// How many times to look for a free port. Source: memberlist memberlist.go newMemberlist.
    private static let attempts = 10

    private struct Failure: Error {
        var text: String
        var isTaken: Bool
    }

    /// Binds the sockets.
    /// - Throws: Alertmanager's error message.
    init(_ settings: GossipTransportSettings) throws(GossipTransportError) {
        var attempt = 1
        while true {
            do throws(Failure) {
                self = try Self(host: settings.host, port: settings.port, isPlain: settings.tls == nil)
                return
            } catch {
                // The system may choose a port that is free for TCP but in use for UDP. In that case, try
                // another.
                if settings.port == 0, error.isTaken, attempt < Self.attempts {
                    attempt += 1
                    continue
                }
                let prefix =
                    settings.tls != nil
                    ? "tls transport: "
                    : "create memberlist: could not set up network transport: failed to obtain an address: "
                throw GossipTransportError(prefix + error.text)
            }
        }
    }

    private init(host: String, port: UInt16, isPlain: Bool) throws(Failure) {
        let isLiteral = IPAddress(literal: host)
        // For a host name, listen on all addresses, as Alertmanager does.
        let address = isLiteral.flatMap { $0.isUnspecified ? nil : $0 }
        let what = isPlain ? "TCP" : "TLS"
        let listener = try Self.open(address, host, port, isStream: true, what)
        guard let name = SocketName(boundTo: listener), let endpoint = name.endpoint else {
            _ = Glibc.close(listener)
            throw Failure(text: "the socket has no address", isTaken: false)
        }
        self.listener = listener
        self.endpoint = endpoint
        isV6 = name.family == AF_INET6
        guard isPlain else {
            packets = nil
            return
        }
        do throws(Failure) {
            packets = try Self.open(address, host, endpoint.port, isStream: false, "UDP")
        } catch {
            _ = Glibc.close(listener)
            throw error
        }
    }

    /// Opens one socket. For all addresses of the machine, one socket serves both families if IPv6 works.
    /// Source: Go net favoriteAddrFamily.
    private static func open(
        _ address: IPAddress?, _ host: String, _ port: UInt16, isStream: Bool, _ what: String
    ) throws(Failure) -> CInt {
        var names: [SocketName] = []
        if let address {
            names = [SocketName(Endpoint(address, port), isV6: !address.isIPv4)].compactMap { $0 }
        } else {
            let all = [[UInt8](repeating: 0, count: 16), [0, 0, 0, 0]].compactMap { IPAddress($0) }
            names = all.compactMap { SocketName(Endpoint($0, port), isV6: !$0.isIPv4) }
        }
        var fault: SocketCallError?
        for name in names {
            do throws(SocketCallError) {
                return try ListeningSocket.open(name, isStream: isStream)
            } catch {
                fault = fault ?? error
                guard error.code == EAFNOSUPPORT || error.code == EADDRNOTAVAIL else { break }
            }
        }
        let shown = address.map { "\(Endpoint($0, port))" } ?? ":\(port)"
        let call = fault.map { "\($0.call): \(SystemError.text($0.code))" } ?? "no address"
        let network = isStream ? "tcp" : "udp"
        throw Failure(
            text:
                "failed to start \(what) listener on \"\(host)\" port \(port): listen \(network) \(shown): \(call)",
            isTaken: fault?.code == EADDRINUSE)
    }
}
