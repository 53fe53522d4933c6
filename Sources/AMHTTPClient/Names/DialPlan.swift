import AMBytes
import AMMessages
import AMText

/// The server or proxy that a request connects to.
struct DialTarget {
    let host: String
    let port: String
    let isProxy: Bool

    init(_ url: TargetURL, through route: ProxyChoice.Route) {
        if case .proxy(let proxy) = route {
            (host, port, isProxy) = (proxy.host, Transfer.port(ofProxy: proxy), true)
        } else {
            (host, port, isProxy) = (url.host, url.effectivePort, false)
        }
    }
}

/// The progress of one request through the addresses of a host. Each *step* is one libcurl transfer, which
/// dials one address, or one of each IP family. Used only on the client's thread.
final class DialPlan {
    let target: DialTarget
    let created: SteadyTime
    /// The addresses of this step.
    private(set) var current: [IPAddress]
    /// When this step opened its first socket.
    var stepStart: SteadyTime
    /// What earlier steps have left of the timeout for connecting.
    private(set) var timeLeft: GoDuration
    /// The connection attempt of earlier steps. The metrics count all steps as one attempt, as in Go.
    var dial: ClientDial?
    let systemOrder: [IPAddress]
    private var untried: ArraySlice<IPAddress>
    private var reported: (position: Int, failure: TransportFailure)?

    init(
        _ target: DialTarget, addresses: [IPAddress], failed: FailedAddresses, timeout: GoDuration,
        at now: SteadyTime
    ) {
        precondition(!addresses.isEmpty, "A successful lookup has an address.")
        let order: [IPAddress] = failed.ordered(addresses, port: target.port, at: now)
        self.target = target
        created = now
        current = [order[0]]
        stepStart = now
        timeLeft = timeout
        systemOrder = addresses
        untried = order.dropFirst()
    }

    var hasUntried: Bool { !untried.isEmpty }

    /// The number of addresses that have failed in earlier steps.
    var failedCount: Int { systemOrder.count - untried.count - current.count }

    /// Whether an address of the other IP family can join this step's.
    var canAddOtherFamily: Bool { otherFamilyIndex != nil }

    private var otherFamilyIndex: Int? {
        current.count == 1 ? untried.firstIndex { $0.isIPv4 != current[0].isIPv4 } : nil
    }

    /// This step's first address as `IP:PORT`.
    var endpoint: String { "\(Self.bracketed(current[0])):\(target.port)" }

    /// This step in the format of CURLOPT_RESOLVE. The plus sign lets the entry expire.
    var resolveEntry: String {
        "+\(target.host):\(target.port):\(current.map(Self.bracketed).joined(separator: ","))"
    }

    private static func bracketed(_ address: IPAddress) -> String {
        address.isIPv4 ? "\(address)" : "[\(address)]"
    }

    /// Begins a step with the same address and one of the other family. Returns false if there is none.
    func addOtherFamily(at now: SteadyTime) -> Bool {
        guard let index = otherFamilyIndex else { return false }
        timeLeft = (stepStart + timeLeft) - now
        current.append(untried.remove(at: index))
        return true
    }

    /// Begins a step with the next address. Returns false if no address or no time is left.
    func advance(at now: SteadyTime) -> Bool {
        timeLeft = (stepStart + timeLeft) - now
        guard timeLeft > .zero, let next = untried.popFirst() else { return false }
        current = [next]
        return true
    }

    /// Records why this step has failed.
    /// - Returns: The failure to report, which is that of the address that the system prefers, as in Go. The
    ///   last address often only says that this machine has no IPv6.
    func record(_ failure: TransportFailure) -> TransportFailure {
        let position: Int = systemOrder.firstIndex(of: current[0]) ?? 0
        if let reported, reported.position < position { return reported.failure }
        reported = (position, failure)
        return failure
    }
}
