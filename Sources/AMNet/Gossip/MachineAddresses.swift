package import AMBytes
import AMGossip
import AMSystem
import Glibc

/// The addresses of a machine's network interfaces.
package struct MachineAddresses: Sendable, Equatable {
    package struct Entry: Sendable, Equatable {
        package var interface: String
        package var address: IPAddress
        /// The length of the network's prefix, in bits.
        package var prefix: Int
        package var isUp: Bool

        /// - Parameter interface: The interface's name, or the address's label, which `getifaddrs` reports
        ///   instead. The label `eth0:1` belongs to `eth0`, because no interface has a colon in its name.
        package init(interface: String, address: IPAddress, prefix: Int, isUp: Bool = true) {
            self.interface = String(interface.prefix { $0 != ":" })
            self.address = address
            self.prefix = prefix
            self.isUp = isUp
        }
    }

    /// In the system's order.
    package var entries: [Entry]
    /// The interface of the default route, if any.
    package var defaultInterface: String?

    package init(entries: [Entry], defaultInterface: String?) {
        self.entries = entries
        self.defaultInterface = defaultInterface
    }

    /// The first address for use within a private network.
    package var firstPrivate: IPAddress? {
        ordered.first { SpecialNetworks.special.contains($0.address) }?.address
    }

    /// The first address that is reachable from the public network.
    package var firstPublic: IPAddress? {
        ordered.first { !SpecialNetworks.special.contains($0.address) }?.address
    }

    /// The addresses that other machines can reach, best first. Addresses on the default route's interface
    /// are preferred. After that, IPv4 is preferred to IPv6, and then larger networks to smaller ones.
    /// Source: hashicorp/go-sockaddr ifaddrs.go GetPrivateInterfaces, GetPublicInterfaces.
    private var ordered: [Entry] {
        func rank(_ entry: Entry) -> (Int, Int, Int) {
            (entry.interface == defaultInterface ? 0 : 1, entry.address.isIPv4 ? 0 : 1, entry.prefix)
        }
        let usable = entries.filter { $0.isUp && !SpecialNetworks.unforwarded.contains($0.address) }
        return usable.enumerated().sorted { a, b in
            let (left, right) = (rank(a.element), rank(b.element))
            return left == right ? a.offset < b.offset : left < right
        }.map(\.element)
    }
}

extension MachineAddresses {
    /// The current addresses of this machine.
    package static func current() -> MachineAddresses {
        MachineAddresses(entries: readEntries(), defaultInterface: readDefaultInterface())
    }

    private static func readEntries() -> [Entry] {
        var list: UnsafeMutablePointer<ifaddrs>?
        guard getifaddrs(&list) == 0 else { return [] }
        defer { freeifaddrs(list) }
        var entries: [Entry] = []
        var next = list
        while let entry = next {
            next = entry.pointee.ifa_next
            guard let address = entry.pointee.ifa_addr, let found = SocketName(address)?.endpoint?.address,
                let name = entry.pointee.ifa_name
            else { continue }
            // The netmask's own family may be unset, so use the family of the address.
            let mask = entry.pointee.ifa_netmask.map { mask in
                let raw = UnsafeRawBufferPointer(start: mask, count: 24)
                return found.isIPv4 ? raw[4..<8] : raw[8..<24]
            }
            let prefix = mask?.reduce(0) { $0 + $1.nonzeroBitCount } ?? 0
            let isUp = entry.pointee.ifa_flags & UInt32(IFF_UP) != 0
            entries.append(
                Entry(interface: String(cString: name), address: found, prefix: prefix, isUp: isUp))
        }
        return entries
    }

    /// Returns the interface of the default route with the lowest metric.
    /// - Parameter table: The content of `/proc/net/route`. Its columns are interface, destination, gateway,
    ///   flags, reference count, use count, metric and mask.
    package static func defaultInterface(in table: String) -> String? {
        var best: (name: String, metric: Int)?
        for line in table.split(separator: "\n").dropFirst() {
            let fields = line.split(whereSeparator: { $0 == "\t" || $0 == " " })
            guard fields.count >= 8, fields[1] == "00000000", fields[7] == "00000000",
                let flags = Int(fields[3], radix: 16), flags & 3 == 3, let metric = Int(fields[6])
            else { continue }
            if metric < best?.metric ?? .max { best = (String(fields[0]), metric) }
        }
        return best?.name
    }

    private static func readDefaultInterface() -> String? {
        guard let bytes = try? SystemFile.read("/proc/net/route", limit: 1 << 20) else { return nil }
        return defaultInterface(in: String(decoding: bytes, as: UTF8.self))
    }
}
