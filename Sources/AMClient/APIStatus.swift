package import AMText

/// The state of a server.
public struct APIStatus: Sendable, Hashable {
    /// A member of the cluster.
    public struct Peer: Sendable, Hashable {
        /// Has the form `HOST:PORT`.
        public var address: String
        public var name: String
    }

    /// The cluster from the server's point of view.
    public struct Cluster: Sendable, Hashable {
        /// The server's own name, or empty without a cluster.
        public var name: String
        /// `ready`, `settling` or `disabled`.
        public var status: String
        /// All known members.
        public var peers: [Peer]
    }

    /// How the server was built.
    public struct Version: Sendable, Hashable {
        public var branch: String
        public var buildDate: String
        public var buildUser: String
        /// The version of the compiler.
        public var goVersion: String
        /// The commit.
        public var revision: String
        /// The version of the server.
        public var version: String
    }

    public var cluster: Cluster
    /// The current configuration, without secrets.
    public var configuration: String
    /// When the server was started.
    public var uptime: APITime
    public var version: Version
}

// JSON.
extension APIStatus {
    init(_ members: ResponseMembers) throws(ClientError) {
        let cluster = try members.object("cluster")
        let version = try members.object("versionInfo")
        self.init(
            cluster: Cluster(
                name: try cluster.text("name"), status: try cluster.text("status"),
                peers: try cluster.objects("peers").map { (peer) throws(ClientError) in
                    Peer(address: try peer.text("address"), name: try peer.text("name"))
                }),
            configuration: try members.object("config").text("original"),
            uptime: try members.time("uptime"),
            version: Version(
                branch: try version.text("branch"), buildDate: try version.text("buildDate"),
                buildUser: try version.text("buildUser"), goVersion: try version.text("goVersion"),
                revision: try version.text("revision"), version: try version.text("version")))
    }

    /// The status in the server's JSON format.
    package var json: JSONObject {
        var out = JSONObject()
        out.object("cluster", cluster.json)
        var config = JSONObject()
        config.text("original", configuration)
        out.object("config", config)
        out.text("uptime", uptime.description)
        var info = JSONObject()
        info.text("branch", version.branch)
        info.text("buildDate", version.buildDate)
        info.text("buildUser", version.buildUser)
        info.text("goVersion", version.goVersion)
        info.text("revision", version.revision)
        info.text("version", version.version)
        out.object("versionInfo", info)
        return out
    }
}

extension APIStatus.Cluster {
    /// The cluster in the server's JSON format.
    package var json: JSONObject {
        var out = JSONObject()
        out.textIfAny("name", name)
        out.objects(
            "peers",
            peers.map { peer in
                var member = JSONObject()
                member.text("address", peer.address)
                member.text("name", peer.name)
                return member
            })
        out.text("status", status)
        return out
    }
}
