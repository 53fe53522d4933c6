import AMCore
import AMNet
import Glibc

extension ServiceManager {
    /// Reports a state to the service manager, such as systemd, if `NOTIFY_SOCKET` is set.
    static func report(_ state: State, logging sink: LogSink) {
        guard let path = getenv("NOTIFY_SOCKET").map({ String(cString: $0) }), !path.isEmpty else { return }
        do throws(Failure) {
            try report(state, to: path)
        } catch {
            sink.write(LogLine(.warn, "The service manager cannot be reached", [LogField("err", error.text)]))
        }
    }
}
