/// Distinguishes URLs that contain a secret from ordinary URLs.
enum SecretInURL {
    /// Whether a URL has a user, a parameter with the name of a secret, or something like a token in its path
    /// or query. It may be a template.
    /// - Parameter isForChat: Whether the key is for the incoming webhook of a chat service. Whoever knows
    ///   its path can write to the channel.
    static func isLikely(_ url: String, isForChat: Bool) -> Bool {
        let address = url.firstRange(of: "://").map { url[$0.upperBound...] } ?? url[...]
        let authority = address.prefix { $0 != "/" && $0 != "?" }
        let target = address[authority.endIndex...]
        if authority.contains("@") { return true }
        let hooks = ["/services/", "/hooks/", "/webhooks/", "/webhookb2/", "/incomingwebhook/"]
        if isForChat && url.hasPrefix("https://") && hooks.contains(where: target.lowercased().contains) {
            return true
        }
        let names = target.drop { $0 != "?" }.split { $0 == "?" || $0 == "&" }.map { $0.prefix { $0 != "=" } }
        return names.contains { Secret.isName(String($0)) }
            || target.utf8.split { Kind($0) == nil }.contains { isToken(Array($0)) }
    }

    private enum Kind {
        case lower, upper, digit

        init?(_ byte: UInt8) {
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"): self = .lower
            case UInt8(ascii: "A")...UInt8(ascii: "Z"): self = .upper
            case UInt8(ascii: "0")...UInt8(ascii: "9"): self = .digit
            default: return nil
            }
        }
    }

    /// Whether a run of letters and digits looks like a generated token: it is long, has many digits, or
    /// often switches between digits, lowercase and uppercase. Names such as `k8sprod` or `teamDatabase2` do
    /// not.
    private static func isToken(_ run: [UInt8]) -> Bool {
        let kinds = run.compactMap { Kind($0) }
        let changes = zip(kinds, kinds.dropFirst()).count { $0 != $1 && !($0 == .upper && $1 == .lower) }
        let digits = kinds.count { $0 == .digit }
        return run.count >= 24 || digits >= 6 || run.count >= Secret.minRedactedLength && changes >= 3
    }
}
