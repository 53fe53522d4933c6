/// The requests in flight to one origin, and its unusable connections.
final class HostConnections {
    /// The transfers of the requests in progress.
    var transfers: [Transfer] = []
    /// The sockets of connections on which a request got no response, and which new requests must not use.
    /// While there are any, each request opens a new connection.
    var distrusted: Set<Int32> = []
}
