import AMCore
import AMText

/// The flags of Alertmanager's experimental Connect API. AMServer has no such API, but accepts the flags.
enum ConnectFlags {
    static let warning = LogLine(.warn, "The flags --api.connect.* have no effect: there is no Connect API")

    static var all: [Flag<ServerOptions>] {
        [
            "unary-concurrency", "stream-concurrency", "unary-timeout", "stream-idle-timeout",
            "stream-lifetime",
            "read-max-bytes", "send-max-bytes", "max-request-body-bytes",
        ].map { name in
            Flag<ServerOptions>.value("api.connect." + name, \.namesConnectAPI, help: "") { _ in true }
                .hidden()
        }
    }
}
