import AMBytes
import AMText

/// The addresses that recently failed to connect. They are dialled last, so that an attempt with a short
/// timeout continues where the previous one ended.
struct FailedAddresses {
    private struct Key: Hashable {
        let address: IPAddress
        let port: String
    }

    /// An address with a higher rank is dialled later.
    private var ranks: ExpiringTable<Key, Int64>

    init(lifetime: GoDuration) { ranks = ExpiringTable(lifetime: lifetime) }

    /// Records that the current addresses of a plan have failed.
    ///
    /// They go behind the failures of earlier plans, but before the earlier failures of this plan. If all
    /// addresses fail, the next attempt therefore reverses the order: an address that the deadline cut short
    /// comes first, and a slow first address comes last, where it has all the remaining time.
    mutating func add(currentOf plan: DialPlan, at now: SteadyTime) {
        for (index, address) in plan.current.enumerated() {
            let rank: Int64 = plan.created.nanoseconds - Int64(plan.failedCount + index)
            ranks.set(rank, for: Key(address: address, port: plan.target.port), at: now)
        }
    }

    mutating func remove(_ address: IPAddress, port: String) {
        ranks.remove(Key(address: address, port: port))
    }

    /// Moves the failed addresses to the end. The others keep their order.
    func ordered(_ addresses: [IPAddress], port: String, at now: SteadyTime) -> [IPAddress] {
        func rank(_ address: IPAddress) -> Int64 {
            ranks.value(for: Key(address: address, port: port), at: now) ?? .min
        }
        return addresses.sorted { rank($0) < rank($1) }
    }
}
