import AMText

/// Suggests what to do about a key that a section does not have.
struct KeyAdvice {
    private let known: [String]
    /// The keys of the enclosing sections, the nearest first.
    private let outer: [[String]]

    /// - Parameter sections: The keys of the section and of all enclosing ones, outermost first.
    init(_ sections: [[String]]) {
        known = sections.last ?? []
        outer = Array(sections.dropLast().reversed())
    }

    /// Keys that are often written in the wrong place: the key, the key below which it belongs, and how it is
    /// written there.
    private static let moved: [(key: String, below: String, written: String)] = [
        ("subject", "headers", "headers: {Subject: …}"), ("cc", "headers", "headers: {Cc: …}"),
        ("reply_to", "headers", "headers: {Reply-To: …}"),
        ("insecure_skip_verify", "tls_config", "tls_config: {insecure_skip_verify: …}"),
        ("insecure_skip_verify", "http_config", "http_config: {tls_config: {insecure_skip_verify: …}}"),
        ("ca_file", "tls_config", "tls_config: {ca_file: …}"),
        ("ca_file", "http_config", "http_config: {tls_config: {ca_file: …}}"),
        ("username", "basic_auth", "basic_auth: {username: …}"),
        ("username", "http_config", "http_config: {basic_auth: {username: …}}"),
        ("password", "basic_auth", "basic_auth: {password: …}"),
        ("password", "http_config", "http_config: {basic_auth: {password: …}}"),
        ("bearer_token", "authorization", "authorization: {credentials: …}"),
        ("bearer_token", "http_config", "http_config: {authorization: {credentials: …}}"),
        ("proxy_url", "http_config", "http_config: {proxy_url: …}"),
        ("tls_config", "http_config", "http_config: {tls_config: …}"),
        ("basic_auth", "http_config", "http_config: {basic_auth: …}"),
        ("authorization", "http_config", "http_config: {authorization: …}"),
        ("start_time", "times", "times: [{start_time: …, end_time: …}]"),
        ("end_time", "times", "times: [{start_time: …, end_time: …}]"),
        ("severity", "matchers", #"matchers: ['severity="…"']"#),
        ("alertname", "matchers", #"matchers: ['alertname="…"']"#),
        ("regex", "match_re", "matchers with =~"),
        ("escalation", "escalate", "escalate: [{after: …, receiver: …}]"),
    ]

    /// Returns advice about a key, worded as the end of a sentence, or empty if there is none.
    func advice(for key: String) -> String {
        for one in Self.moved where one.key == key.lowercased() && known.contains(one.below) {
            return "write \(one.written)"
        }
        if let owner = outer.firstIndex(where: { $0.contains(key) }) {
            let steps = owner == 0 ? "one level" : "\(owner + 1) levels"
            return "it belongs \(steps) further out, with less indentation"
        }
        return (relative(of: key) ?? nearest(to: key)).map { "is it \($0)?" } ?? ""
    }

    /// Whether `key` differs from a known key in so few bytes that they cannot be a secret.
    func isMisspelling(_ key: String) -> Bool {
        let word: String = key.lowercased()
        return (known + outer.joined()).contains { EditDistance.between($0, word) <= 4 }
    }

    /// Returns the only known key that differs from `key` by a prefix or suffix, such as `smtp_smarthost` for
    /// `smarthost` (or the reverse), or `repeat_interval` for `repeat`.
    private func relative(of key: String) -> String? {
        guard key.utf8.count > 2 else { return nil }
        let found = known.filter {
            $0.hasSuffix("_" + key) || $0.hasPrefix(key + "_") || key.hasSuffix("_" + $0)
        }
        return found.count == 1 ? found[0] : nil
    }

    /// The key with the most similar spelling.
    private func nearest(to key: String) -> String? {
        let word = key.lowercased()
        let best = known.map { (key: $0, distance: EditDistance.between($0, word)) }
            .min { ($0.distance, $0.key) < ($1.distance, $1.key) }
        guard let best, best.distance <= max(1, word.utf8.count / 4) else { return nil }
        return best.key
    }
}
