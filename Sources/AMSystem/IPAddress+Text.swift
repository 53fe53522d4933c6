package import AMBytes
import Glibc

extension IPAddress {
    /// Reads `127.0.0.1` or `::1`; nil for names and for addresses with a zone. Source: Go net.ParseIP.
    package init?(literal text: String) {
        let isIPv6 = text.utf8.contains(UInt8(ascii: ":"))
        var bytes = [UInt8](repeating: 0, count: isIPv6 ? 16 : 4)
        guard inet_pton(isIPv6 ? AF_INET6 : AF_INET, text, &bytes) == 1 else { return nil }
        self.init(bytes)
    }

    /// Reads an address and ignores its zone (`fe80::1%eth0`).
    package init?(_ text: some StringProtocol) { self.init(literal: String(text.prefix { $0 != "%" })) }
}
