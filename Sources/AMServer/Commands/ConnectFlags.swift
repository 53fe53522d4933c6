import AMCore
import AMText

/// The limits of Alertmanager's experimental Connect API. AMServer lacks that API, but starts with its flags.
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
