import AMBytes
import AMMessages
import AMSystem
import AMText
import CCurl

/// Resolves host names, so that libcurl does not have to. libcurl would start a resolver thread for each
/// connection. Versions before 7.87 wait for that thread when a request is aborted, so one hanging lookup
/// would block all notifications.
///
/// If a transfer has neither a connection to reuse nor cached addresses, it is aborted at once. Its request
/// waits for a lookup, which all requests for that name share, and then restarts with the addresses.
extension TransferLoop {
    /// Starts a lookup, whose result goes to `finishLookup`.
    func lookUp(_ host: String, by deadline: SteadyTime) {
        let report: @Sendable (NameLookup.Found) -> Void = { [inbox] in _ = inbox.post(.resolved(host, $0)) }
        // Resolve `localhost` and its subdomains without DNS: RFC 6761 reserves them for loopback, and a
        // container may have no /etc/hosts.
        if ".\(host.lowercased())".hasSuffix(".localhost") {
            return report(.addresses(["127.0.0.1", "::1"].compactMap { IPAddress(literal: $0) }))
        }
        names.resolve(host, by: deadline).observe(report)
    }

    func finishLookup(of host: String, _ found: NameLookup.Found) {
        if case .addresses(let addresses) = found {
            recentLookups.set(addresses, for: host, at: clock())
        }
        resumeRequests(awaiting: .name(host)) { job in
            switch found {
            case .addresses(let addresses):
                makePlan(for: job, to: dialTarget(of: job), addresses)
                launch(job)
            case .failure(let text): finish(job, .failure(failLookup(for: job, .resolution, text)))
            }
        }
    }

    /// Gives a request the addresses of its host if they were just looked up, so that a burst needs only one
    /// lookup.
    func useRecentLookup(for job: QueuedRequest, through route: ProxyChoice.Route) {
        guard recentLookups.count > 0, job.plan == nil, job.request.options.unixSocket.isEmpty else { return }
        let target = DialTarget(job.hop.url, through: route)
        guard let addresses = recentLookups.value(for: target.host, at: clock()) else { return }
        makePlan(for: job, to: target, addresses)
    }

    /// Counts a connection attempt whose lookup has failed, and returns the failure of its request.
    func failLookup(for job: QueuedRequest, _ reason: DialCounts.Reason, _ text: String) -> TransportFailure {
        ClientDial(job.request.dialer, dials).failed(reason)
        let verb: String = dialTarget(of: job).isProxy ? "proxyconnect tcp: dial tcp" : "dial tcp"
        let isOutOfTime: Bool = reason == .timeout && job.deadline == job.end
        return job.failure(isOutOfTime ? .timeout : .connection, "\(verb): \(text)")
    }

    private func dialTarget(of job: QueuedRequest) -> DialTarget {
        DialTarget(job.hop.url, through: profile(for: job.request.options).proxy.route(to: job.hop.url))
    }
}

extension Transfer {
    /// The name of the server or proxy, or nil if it needs no lookup or is already resolved.
    var unresolvedName: String? {
        guard let job, job.plan == nil, profile.options.unixSocket.isEmpty else { return nil }
        let host: String = DialTarget(job.hop.url, through: profile.proxy.route(to: job.hop.url)).host
        return host.contains(":") || IPAddress(host) != nil ? nil : host
    }

    /// Whether the transfer was aborted because the host is not resolved yet. Which error code reports that
    /// depends on libcurl's version.
    var lacksAddresses: Bool {
        guard !hasMetBusyConnection else { return false }
        return wasDeniedSocket
            || [CURLE_COULDNT_RESOLVE_HOST, CURLE_COULDNT_RESOLVE_PROXY, CURLE_ABORTED_BY_CALLBACK].contains(
                result)
    }
}
