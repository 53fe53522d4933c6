import AMBytes
import AMText

/// Finds the addresses of running servers in their command lines. In a container, the server is not process 1
/// if an init program or a script has started it, so all visible processes are examined.
struct ServerProcesses {
    private static let flag: String = "--web.listen-address"

    let files: FileAccess

    /// The URLs of all `--web.listen-address` flags, each once. Empty if /proc is missing.
    var urls: [String] {
        var seen: Set<String> = []
        return ((try? files.glob("/proc/[0-9]*/cmdline")) ?? []).flatMap(listenAddresses)
            .compactMap(Self.url).filter { seen.insert($0).inserted }
    }

    private func listenAddresses(inCommandLine path: String) -> [String] {
        let command: [String] = words(of: path, separator: 0)
        guard Self.isServer(command) else { return [] }
        let arguments: [String] = command.flatMap { word -> [String] in
            guard word.hasPrefix("@") else { return [word] }
            // An `@FILE` has further arguments, and a relative path begins at the server's directory.
            let directory: String = word.hasPrefix("@/") ? "" : FilePath.directory(of: path) + "/cwd/"
            return words(of: directory + word.dropFirst(), separator: UInt8(ascii: "\n"))
        }
        return zip(arguments, arguments.dropFirst()).compactMap { previous, word in
            if previous == Self.flag { return word }
            return word.hasPrefix(Self.flag + "=") ? String(word.dropFirst(Self.flag.count + 1)) : nil
        }
    }

    /// The parts of a file, or none if it cannot be read, as when its process has just exited.
    private func words(of path: String, separator: UInt8) -> [String] {
        ((try? files.read(path)) ?? []).split { $0 == separator || $0 == UInt8(ascii: "\r") }
            .map { String(decoding: $0, as: UTF8.self) }
    }

    /// Prometheus and its exporters have the same flag, so the program's name must be a server's. Any word
    /// before the first flag counts, because an emulator such as Rosetta puts its own name first.
    private static func isServer(_ command: [String]) -> Bool {
        command.prefix { !$0.hasPrefix("-") }.contains { word in
            let name: Substring = word.split(separator: "/").last ?? ""
            return name.contains("amserver") || name.contains("alertmanager")
        }
    }

    /// Returns nil for an address that is not a host and a port, such as `vsock://:9093`.
    private static func url(of address: String) -> String? {
        guard let parts = try? HostPort(address) else { return nil }
        var url = GoURL()
        url.scheme = "http"
        url.host = ["", "0.0.0.0", "::"].contains(parts.host) ? "localhost:" + parts.port : address
        return url.description
    }
}
