import AMText

@testable import AMHTTPClient

/// URLs of receivers, redirects and NO_PROXY.
enum Addresses {
    /// - Parameter input: Lines: a URL, a `Location` header from there, the value of NO_PROXY.
    static func target(_ input: [UInt8]) {
        let lines = input.split(separator: 0x0A, maxSplits: 2, omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
        guard let url = try? TargetURL(parsing: lines[0]) else { return }
        if url.obstacle == nil {
            let again = try? TargetURL(parsing: url.requested)
            must(again?.requested == url.requested, "a requested URL is parsed back")
            must(!url.requested.utf8.contains { $0 <= 0x20 || $0 == 0x7F }, "a request line has no spaces")
        }
        if lines.count > 1, let next = try? url.resolving(lines[1]), next.obstacle == nil {
            must((try? TargetURL(parsing: next.requested)) != nil, "the target of a redirect is a URL")
        }
        if lines.count > 2 {
            let rules = NoProxyRules(lines[2])
            _ = rules.excludes(host: url.host, port: url.effectivePort)
            must(rules.excludes(host: "127.0.0.1", port: "80"), "loopback is reached without a proxy")
        }
    }
}
