import Glibc

package enum HostName {
    /// The name of this machine; `localhost` if there is none.
    package static func current() -> String {
        var bytes = [UInt8](repeating: 0, count: 256)
        let failed = bytes.withUnsafeMutableBytes { raw in
            raw.withMemoryRebound(to: CChar.self) { name in
                name.baseAddress.map { gethostname($0, 255) } ?? -1
            }
        }
        return failed == 0 ? String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self) : "localhost"
    }
}
