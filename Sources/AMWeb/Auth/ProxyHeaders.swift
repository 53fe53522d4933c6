internal import AMBytes
internal import AMCore
internal import AMMessages
internal import AMText

/// The identity headers that an authenticating proxy has added to a request.
struct ProxyHeaders {
    /// The maximum length of the list of groups in an error message, in Unicode scalars.
    private static let maxGroupListLength = 1_000

    private let request: HTTPRequest
    private let proxy: AccessRules.Proxy
    private let sender: String
    private let isFromProxy: Bool

    /// - Parameter address: Parses an IP address.
    init(_ request: HTTPRequest, _ proxy: AccessRules.Proxy, _ address: (String) -> IPAddress?) {
        self.request = request
        self.proxy = proxy
        sender = (try? HostPort(request.remote))?.host ?? request.remote
        isFromProxy =
            address(sender).map { from in
                proxy.networks.contains { $0.address.shares(bits: $0.bits, with: from) }
            }
            ?? false
    }

    /// The user that the proxy names, or nil if it names none or the request is not from the proxy.
    var user: String? { isFromProxy ? request.user(in: proxy.userHeader) : nil }

    var groups: [String] {
        let all = request.headers.values(proxy.groupsHeader)
        let counted = proxy.readsAllGroupsHeaders ? all : Array(all.suffix(1))
        let separator = proxy.groupsSeparator.first
        return counted.flatMap { $0.split { $0 == separator } }.map { String($0).trimmingWhiteSpace() }
            .filter { !$0.isEmpty }
    }

    /// A hint about the proxy headers for a rejected caller, or nil if there is nothing useful to say. It
    /// reveals no users or groups other than those in the request.
    var explanation: String? {
        guard request.user(in: proxy.userHeader) != nil else {
            return "the header \(proxy.userHeader) of the proxy is missing"
        }
        guard isFromProxy else {
            return
                "the header \(proxy.userHeader) is ignored, because \(sender) is not in networks of the access file"
        }
        guard !proxy.groupsHeader.isEmpty else { return nil }
        let groups = groups
        guard !groups.isEmpty else { return "the header \(proxy.groupsHeader) names no group" }
        let list = Truncate.runes(
            groups.map { Quote.quote($0) }.joined(separator: ", "), Self.maxGroupListLength
        )
        .text
        let count = request.headers.values(proxy.groupsHeader).count
        let choice = count > 1 && !proxy.readsAllGroupsHeaders ? ", from the last of \(count) headers" : ""
        return "the groups are \(list)\(choice)"
    }
}
