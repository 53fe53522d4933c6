/// Counters since startup.
package struct GossipCounts: Sendable, Equatable {
    /// Messages and their bytes.
    package struct Tally: Sendable, Equatable {
        package internal(set) var count: UInt64 = 0
        package internal(set) var bytes: UInt64 = 0

        mutating func add(_ size: Int) {
            count += 1
            bytes += UInt64(size)
        }
    }

    /// Members that joined (this node included), left, and changed their metadata.
    package internal(set) var joined: UInt64 = 0
    package internal(set) var left: UInt64 = 0
    package internal(set) var updated: UInt64 = 0
    /// Messages in which a node announces the name of another live node.
    package internal(set) var conflicts: UInt64 = 0
    /// Alive messages by the node that they are about, including stale ones and those about this node.
    package internal(set) var aliveMessages: [NodeName: UInt64] = [:]
    /// Application messages; each copy in a packet counts.
    package internal(set) var updatesSent = Tally()
    package internal(set) var updatesReceived = Tally()
    /// Full application states.
    package internal(set) var statesSent = Tally()
    package internal(set) var statesReceived = Tally()
    /// Application messages that were dropped because too many waited.
    package internal(set) var pruned: UInt64 = 0
}
