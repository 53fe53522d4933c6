/// The requests that can share a connection. Those to the same origin with another proxy or `server_name` may
/// reach another server.
struct ConnectionDestination: Hashable {
    let origin: String
    /// `ClientProfile.connectionKey`.
    let connectionKey: Int
}
