import AMText

/// Keeps new requests off the connections of an origin that may be dead.
///
/// If no response at all arrives on a connection, a firewall may have dropped it, or the server may have
/// stalled. libcurl keeps such a connection for HTTP/2, where every later request would hang as well. So each
/// origin has a generation, which is a part of the connection key. Once it is raised, new requests share new
/// connections. The old ones finish their requests, and expire like any idle connection.
struct ConnectionGenerations {
    private struct Generation {
        let number: Int
        /// The earliest time at which the next generation may begin.
        var earliestEnd: SteadyTime
        var isRetired: Bool = false
    }

    private let minLifetime: GoDuration
    private var origins: ExpiringTable<String, Generation>
    /// Shared by all origins, so that a forgotten origin never gets the number of an old connection.
    private var lastNumber: Int = 0

    init(_ limits: ClientLimits) {
        minLifetime = limits.generationInterval
        // Twice the idle time, because this counts from the start of the last request and not from its end.
        origins = ExpiringTable(lifetime: .seconds(2 * Int64(limits.idleSeconds)))
    }

    /// Returns the generation for a request that starts now.
    mutating func current(of origin: String, at now: SteadyTime) -> Int {
        var generation: Generation = origins.value(for: origin, at: now) ?? makeGeneration(earliestEnd: now)
        if generation.isRetired, generation.earliestEnd <= now {
            generation = makeGeneration(earliestEnd: generation.earliestEnd + minLifetime)
        }
        origins.set(generation, for: origin, at: now)
        return generation.number
    }

    /// Ends a generation as soon as it may end. Does nothing if it is no longer the current one.
    mutating func retire(_ number: Int, of origin: String, at now: SteadyTime) {
        guard var generation = origins.value(for: origin, at: now), generation.number == number,
            !generation.isRetired
        else { return }
        generation.isRetired = true
        generation.earliestEnd = max(generation.earliestEnd, now)
        origins.set(generation, for: origin, at: now)
    }

    private mutating func makeGeneration(earliestEnd: SteadyTime) -> Generation {
        lastNumber += 1
        return Generation(number: lastNumber, earliestEnd: earliestEnd)
    }
}
