import AMConfig
import AMCore
import AMText
import AMWeb

extension ServerOptions {
    static var shadowFlags: [Flag<ServerOptions>] {
        [
            .toggle(
                "shadow", \.isShadow,
                help: """
                    Run beside the cluster of --cluster.peer, send nothing, and compare the notifications with \
                    those of its nodes.
                    """ + FlagHelp.own),
            .value(
                "shadow.warm-up", \.shadowWarmUp, default: "5m",
                help: "How long a shadow waits after finding its peers before it starts to compare."
                    + FlagHelp.own
            ) { text in
                guard let time = try? GoDuration.parseFlag(text), time >= .zero else {
                    throw FlagError(
                        "--shadow.warm-up must be a duration such as 5m, not \(Quote.quote(text))")
                }
                return time
            },
        ]
    }

    /// Returns the options with the settings that `--shadow` implies, such as a read-only API.
    /// - Throws: If a shadow has no cluster or no peer to compare with.
    func resolvingShadow() throws(StartFailure) -> ServerOptions {
        guard isShadow else { return self }
        guard hasCluster else {
            throw StartFailure(
                "--shadow needs a cluster to compare with, but --cluster.listen-address is empty")
        }
        guard cluster.hasPeers else {
            throw StartFailure(
                "--shadow needs a peer to compare with: give its address with --cluster.peer")
        }
        var options = self
        (options.interface.isReadOnly, options.interface.isShadow) = (true, true)
        options.cluster.namePrefix = ShadowOptions.namePrefix
        return options
    }
}
