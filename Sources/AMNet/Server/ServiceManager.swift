import AMSystem
import CCurl
import Glibc

/// Reports the state of the process to systemd, for units of `Type=notify`.
/// Source: sd_notify(3).
package enum ServiceManager {
    package enum State: String {
        case ready = "READY=1"
        case stopping = "STOPPING=1"
    }

    package struct Failure: Error, Equatable {
        package var text: String
    }

    /// `path` is the value of NOTIFY_SOCKET: a file, or an abstract name after `@`.
    package static func report(_ state: State, to path: String) throws(Failure) {
        func failure(_ number: Int32) -> Failure { Failure(text: "\(path): \(SystemError.text(number))") }

        var address = sockaddr_un()
        let name = path.hasPrefix("@") ? [0] + path.utf8.dropFirst() : Array(path.utf8)
        guard name.count <= MemoryLayout.size(ofValue: address.sun_path) else { throw failure(ENAMETOOLONG) }
        address.sun_family = sa_family_t(AF_UNIX)
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: name) }

        let descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { throw failure(errno) }
        defer { close(descriptor) }
        let length = socklen_t(MemoryLayout<sa_family_t>.size + name.count)
        let sent = withUnsafePointer(to: address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                sendto(descriptor, state.rawValue, state.rawValue.utf8.count, 0, $0, length)
            }
        }
        guard sent >= 0 else { throw failure(errno) }
    }
}
