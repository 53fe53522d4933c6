import AMSystem
import AMTesting
import AMText
import NIOCore
import NIOPosix
import NIOSSL
import Testing

/// A webhook, a token endpoint, a proxy and a mail server on the loopback interface, which keep a transcript of
/// each connection. `WireSession` has the protocols.
final class WireService: Sendable {
    /// What a client has sent on one connection, line by line.
    typealias Transcript = [String]

    struct Received: Sendable {
        var notifications: [Transcript] = []
        var tokenRequests: [Transcript] = []
    }

    enum Delivery {
        case arrived(Transcript)
        /// The server's log line about the attempt.
        case failed(String)
    }

    /// Has the self-signed `server.pem` and `client.pem` with their `.key`, and the RSA key `signing.key`.
    let directory: TestDirectory = TestDirectory()
    let received: ConditionLock<Received> = ConditionLock(Received())
    /// The ports on 127.0.0.1. `http` also speaks HTTPS.
    let ports: (http: Int, smtp: Int, smtps: Int)
    /// The HTTP port on ::1, or nil if the host has no IPv6.
    let ipv6Port: Int?
    private let group: MultiThreadedEventLoopGroup = MultiThreadedEventLoopGroup(numberOfThreads: 1)

    init() throws {
        let path: String = directory.path
        for name in ["server", "client"] {
            _ = RunningProgram.output([
                "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                "-subj", "/CN=\(name)", "-addext", "subjectAltName=DNS:\(name).example,IP:127.0.0.1",
                "-keyout", "\(path)/\(name).key", "-out", "\(path)/\(name).pem",
            ])
        }
        _ = RunningProgram.output(["openssl", "genrsa", "-out", "\(path)/signing.key", "2048"])
        var settings = TLSConfiguration.makeServerConfiguration(
            certificateChain: try NIOSSLCertificate.fromPEMFile("\(path)/server.pem").map {
                .certificate($0)
            },
            privateKey: .privateKey(try NIOSSLPrivateKey(file: "\(path)/server.key", format: .pem)))
        settings.certificateVerification = .optionalVerification
        settings.trustRoots = .certificates(try NIOSSLCertificate.fromPEMFile("\(path)/client.pem"))
        let tls: NIOSSLContext = try NIOSSLContext(configuration: settings)
        let (group, received) = (group, received)
        func listen(_ kind: WireSession.Kind, on host: String = "127.0.0.1") throws -> Int {
            let bootstrap = ServerBootstrap(group: group).childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let session = WireSession(kind, received)
                    try channel.pipeline.syncOperations.addHandlers(TLSOnDemand(tls, session), session)
                }
            }
            let channel = try bootstrap.bind(to: SocketAddress(ipAddress: host, port: 0)).wait()
            return try #require(channel.localAddress?.port)
        }
        ports = (try listen(.http), try listen(.smtp), try listen(.smtps))
        ipv6Port = try? listen(.http, on: "::1")
    }

    func stop() { #expect(throws: Never.self) { try group.syncShutdownGracefully() } }

    /// The content of a file in `directory`.
    func text(_ name: String) -> String { String(decoding: directory.read(name), as: UTF8.self) }

    /// Posts an alert, which must get a group of its own, and waits for the end of its first attempt.
    func deliver(_ alert: String, by node: TestNode) async throws -> Delivery {
        let known: Int = node.log.all.count
        try #require(await node.post(alert).status == 200)
        var delivery: Delivery?
        try await pollWhile {
            let failure: String? = node.log.all.dropFirst(known).first {
                $0.contains(" err=") && $0.contains(alert)
            }
            delivery = failure.map { .failed($0) } ?? notification(about: alert).map { .arrived($0) }
            return delivery == nil
        }
        return try #require(delivery)
    }

    /// Removes and returns the notification about an alert, or returns nil if none arrives in a moment.
    func notification(about alert: String) -> Transcript? {
        received.wait(until: SystemClock.steady() + .milliseconds(10)) { received in
            let index: Int? = received.notifications.firstIndex { $0.contains { $0.contains(alert) } }
            return index.map { received.notifications.remove(at: $0) }
        }
    }
}
