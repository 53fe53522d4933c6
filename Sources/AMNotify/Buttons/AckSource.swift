internal import AMMessages
internal import AMModel
internal import AMText

/// An integration whose button presses arrive over a connection that this server keeps open.
protocol ButtonIntegration: Integration {
    /// Nil if the integration's messages have no button.
    var ackSource: AckSource? { get }
}

/// The settings of one integration for receiving its button presses.
struct AckSource: Sendable {
    var channel: AckChannel
    var url: String
    var client: HTTPClientOptions
    var token: SecretAddress
}

/// Determines which connections a node must keep open: one for each app or bot. If several integrations have
/// the same token, the settings of the first one are used.
package struct AckSources: Sendable {
    /// A connection to keep open. `name` is the first integration that uses it, such as `team/slack[0]`.
    package struct Wanted: Sendable, Equatable {
        package var name: String
        package var connection: AckConnection
        /// Why the token is unavailable, or nil if it is available.
        package var obstacle: String?
    }

    /// The integrations that have a button, in the order of the configuration.
    private var entries: [(name: String, source: AckSource)] = []
    /// The tokens read from files, keyed by path.
    private var tokens: [String: Result<String, TextFailure>] = [:]

    init() {}

    mutating func add(_ integration: any Integration, as id: IntegrationID) {
        if let source = (integration as? any ButtonIntegration)?.ackSource {
            entries.append((id.name, source))
        }
    }

    package var isEmpty: Bool { entries.isEmpty }

    /// The paths of the files with tokens. Sorted, without duplicates.
    package var files: [String] {
        Set(entries.compactMap(\.source.token.path)).sorted()
    }

    /// Stores the result of reading one of `files`. After a read error, the file's previous token is kept.
    package mutating func read(_ path: String, _ content: Result<[UInt8], TextFailure>) {
        let token = content.secret(of: path)
            .flatMap { $0.isEmpty ? .failure(TextFailure("\(path) is empty")) : .success($0) }
        if case .failure = token, case .success? = tokens[path] { return }
        tokens[path] = token
    }

    /// Returns the connections that this node must keep open. Every node connects to Slack. Only one node
    /// polls a Telegram bot, because Telegram allows only one poller.
    /// - Parameters:
    ///   - hasSettled: Whether the node runs alone or has finished waiting for its peers after startup. Until
    ///     then it does not connect to Slack.
    ///   - fetches: Whether this node polls a bot, given the name of the first integration that uses it.
    package func wanted(hasSettled: Bool, fetches: (String) -> Bool) -> [Wanted] {
        var seen: Set<[String]> = []
        return entries.compactMap { name, source in
            var wanted = Wanted(
                name: name,
                connection: AckConnection(
                    source.channel, url: source.url, client: source.client,
                    token: source.token.written.trimmingWhiteSpace()))
            if case .file(let path) = source.token {
                switch tokens[path] {
                case .success(let token): wanted.connection.token = token
                case .failure(let failure): wanted.obstacle = "the token cannot be read: " + failure.text
                case nil: return nil
                }
            }
            guard seen.insert([source.channel.rawValue, wanted.connection.token]).inserted else { return nil }
            return (source.channel == .slack ? hasSettled : fetches(name)) ? wanted : nil
        }
    }
}
