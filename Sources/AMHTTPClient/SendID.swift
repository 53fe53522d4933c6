/// Identifies one request of a client, so that it can be cancelled.
package struct SendID: Sendable, Hashable {
    let number: UInt64
}
