import AMBytes
package import AMSystem
package import AMText
import Synchronization

/// Looks up the hosts of HTTP requests, emails and WebSockets on threads of its own. Callers share the lookup
/// in progress for a name, so a name that hangs occupies only one thread.
///
/// While a name server is down, each lookup may take longer than a receiver's timeout. So a result that
/// arrives after a caller's deadline is kept for the retry. Each use of such a *late result* starts a new
/// lookup, so that a receiver that moves is still followed.
package final class NameResolver: Sendable {
    /// Longer than the longest pause between two attempts.
    package static let lateResultLifetime: GoDuration = .seconds(120)
    /// The maximum number of lookups at a time; further ones wait.
    package static let maxLookups: Int = 256

    private struct Lookup {
        let result = Promise<NameLookup.Found>()
        let start: SteadyTime
        /// The earliest deadline of its callers.
        var deadline: SteadyTime
    }

    private struct State {
        var inProgress: [String: Lookup] = [:]
        var lateResults = ExpiringTable<String, [IPAddress]>(lifetime: NameResolver.lateResultLifetime)
    }

    private let threads = ThreadPool(count: NameResolver.maxLookups, idleLimit: .seconds(1))
    private let state = Mutex(State())
    private let clock: @Sendable () -> SteadyTime
    private let lookUp: NameLookup.Function

    package convenience init(lookUp: @escaping NameLookup.Function = { NameLookup.system($0) }) {
        self.init(clock: { SystemClock.steady() }, lookUp: lookUp)
    }

    init(clock: @escaping @Sendable () -> SteadyTime, lookUp: @escaping NameLookup.Function) {
        self.clock = clock
        self.lookUp = lookUp
    }

    /// Starts a lookup, unless one is in progress.
    /// - Returns: A late result if there is one, and otherwise the result of that lookup.
    package func resolve(_ host: String, by deadline: SteadyTime) -> Promise<NameLookup.Found> {
        let now: SteadyTime = clock()
        let (lookup, isNew, late) = state.withLock { state -> (Lookup, Bool, [IPAddress]?) in
            var lookup: Lookup = state.inProgress[host] ?? Lookup(start: now, deadline: deadline)
            lookup.deadline = min(lookup.deadline, deadline)
            let isNew: Bool = state.inProgress.updateValue(lookup, forKey: host) == nil
            return (lookup, isNew, state.lateResults.value(for: host, at: now))
        }
        if isNew {
            threads.run { [self] in
                let found: NameLookup.Found = lookUp(host)
                record(found, of: host)
                lookup.result.fulfil(found)
            }
        }
        guard let late else { return lookup.result }
        let known = Promise<NameLookup.Found>()
        known.fulfil(.addresses(late))
        return known
    }

    /// Adds the deadline of one more caller to the lookup in progress.
    /// - Returns: Whether a lookup is in progress.
    @discardableResult
    func join(_ host: String, by deadline: SteadyTime) -> Bool {
        state.withLock { state in
            guard let earliest = state.inProgress[host]?.deadline else { return false }
            state.inProgress[host]?.deadline = min(earliest, deadline)
            return true
        }
    }

    private func record(_ found: NameLookup.Found, of host: String) {
        let now: SteadyTime = clock()
        state.withLock { state in
            guard let lookup = state.inProgress.removeValue(forKey: host) else { return }
            switch found {
            case .addresses(let addresses):
                // A caller with a long timeout must not take the result from one with a short timeout.
                let isStillSlow: Bool =
                    now - lookup.start > NameLookup.slowAfter
                    && state.lateResults.value(for: host, at: now) != nil
                if lookup.deadline <= now || isStillSlow {
                    state.lateResults.set(addresses, for: host, at: now)
                } else {
                    state.lateResults.remove(host)
                }
            case .failure(let text):
                if text.hasSuffix(NameLookup.unknownHostText) { state.lateResults.remove(host) }
            }
        }
    }
}
