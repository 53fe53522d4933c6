package import AMBytes
package import AMModel
package import AMText

/// Reads the file of `--web.access-file`. Errors name the line and the key. They never quote a value that
/// could be a token, pasted by mistake instead of its hash or its name.
package struct AccessFile: Sendable {
    /// The maximum size of the file, in bytes.
    package static let maxBytes = 1 << 20
    /// The maximum number of entries in each list and mapping. It is limited because every HTTP request is
    /// checked against all grants.
    package static let maxEntries = 1_000
    /// The maximum size of the name of a token, in bytes.
    package static let maxNameLength = 32
    package static let nameRule = "1 to \(maxNameLength) letters, digits and characters of -_."

    private static let hashPrefix = "sha256:"

    private let dialect: MatcherDialect
    private let address: @Sendable (String) -> IPAddress?

    /// - Parameter address: Parses an IP address.
    package init(dialect: MatcherDialect, address: @escaping @Sendable (String) -> IPAddress?) {
        self.dialect = dialect
        self.address = address
    }

    package static func isName(_ text: String) -> Bool { isWord(text) && text.utf8.count <= maxNameLength }

    /// Returns the hash of a token, in the form that the file uses.
    package static func hash(of token: String) -> String { hashPrefix + Hex.encode(Digest.sha256(token)) }

    /// Reads and checks the file.
    /// - Throws: An error of the form `PATH:LINE:COLUMN: PROBLEM`.
    package func read(path: String, files: FileAccess) throws(ConfigError) -> AccessRules {
        let bytes = try files.bytes(of: path)
        do throws(SourceError) {
            return try read(bytes)
        } catch {
            let position = error.location.map { ":\($0.line):\($0.column)" } ?? ""
            throw ConfigError("\(path)\(position): \(error.text)")
        }
    }

    package func read(_ bytes: [UInt8]) throws(SourceError) -> AccessRules {
        guard bytes.count <= Self.maxBytes else {
            throw SourceError(nil, "the file is larger than \(Self.maxBytes >> 20) MiB")
        }
        let root = AccessValue(try SourceNode.read(bytes), key: "the file")
        let keys = try root.keys("tokens", "proxy", "origins", "grants")
        var rules = AccessRules()
        rules.tokens = try tokens(keys("tokens"))
        if !keys("proxy").isMissing { rules.proxy = try proxy(keys("proxy")) }
        for entry in try keys("origins").list() { rules.origins.insert(try origin(entry)) }
        let names = Set(try keys("tokens").members().map(\.name))
        // Reject empty `grants`, as in a truncated file. Nobody would have any permission, not even the
        // permission to request a reload of the repaired file.
        for entry in try keys("grants").nonEmptyList() {
            rules.grants.append(try grant(entry, tokens: names, rules.proxy))
        }
        return rules
    }

    private func tokens(_ value: AccessValue) throws(SourceError) -> [[UInt8]: String] {
        var names: [[UInt8]: String] = [:]
        for (name, hashes) in try value.members() {
            guard Self.isName(name) else { throw hashes.error("a name must be \(Self.nameRule)") }
            for entry in try hashes.list() {
                let text = try entry.text()
                guard text.hasPrefix(Self.hashPrefix),
                    let digest = Hex.decode(text.dropFirst(Self.hashPrefix.count)), digest.count == 32
                else {
                    throw entry.error(
                        "expected sha256: and 64 hexadecimal digits, as amtool token prints them, "
                            + "and never the token itself")
                }
                guard digest != Digest.sha256("") else {
                    throw entry.error("this is the hash of an empty string")
                }
                if let other = names.updateValue(name, forKey: digest) {
                    throw entry.error("this hash is listed already, for \(Quote.quote(other))")
                }
            }
        }
        return names
    }

    private func proxy(_ value: AccessValue) throws(SourceError) -> AccessRules.Proxy {
        let keys = try value.keys(
            "networks", "user_header", "groups_header", "groups_separator", "all_groups_headers")
        var proxy = AccessRules.Proxy()
        for entry in try keys("networks").nonEmptyList() { proxy.networks.append(try network(entry)) }
        proxy.userHeader = try header(keys("user_header"))
        if !keys("groups_header").isMissing { proxy.groupsHeader = try header(keys("groups_header")) }
        let (separator, all) = (keys("groups_separator"), keys("all_groups_headers"))
        for key in [separator, all] where !key.isMissing && proxy.groupsHeader.isEmpty {
            throw key.error("it has no effect unless proxy has a groups_header")
        }
        if !separator.isMissing { proxy.groupsSeparator = try separator.text() }
        guard proxy.groupsSeparator.count <= 1 else {
            throw separator.unexpected("one character such as '|', or '' for one group in each header")
        }
        if !all.isMissing { proxy.readsAllGroupsHeaders = try all.bool() }
        return proxy
    }

    private func network(_ value: AccessValue) throws(SourceError) -> (address: IPAddress, bits: Int) {
        let parts = try value.text().split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        if let address = address(String(parts[0])) {
            let width = address.isIPv4 ? 32 : 128
            if let bits = parts.count > 1 ? Int(parts[1]) : width, (0...width).contains(bits) {
                return (address, bits)
            }
        }
        throw value.unexpected("an address or a network such as 10.0.0.0/8")
    }

    private func header(_ value: AccessValue) throws(SourceError) -> String {
        let name = try value.text()
        // The header's value is recorded in the history, so it must not contain credentials.
        guard Self.isWord(name), !["authorization", "cookie"].contains(name.lowercased()) else {
            throw value.unexpected("the name of a header such as X-Forwarded-User")
        }
        return name
    }

    private func origin(_ value: AccessValue) throws(SourceError) -> String {
        let text = try value.text().lowercased()
        for (scheme, usualPort) in [("http://", ":80"), ("https://", ":443")] where text.hasPrefix(scheme) {
            let host = text.dropFirst(scheme.count)
            guard Self.isWord(String(host.filter { !"[:]".contains($0) })) else { break }
            return host.hasSuffix(usualPort) ? String(text.dropLast(usualPort.count)) : text
        }
        throw value.unexpected("an origin such as https://karma.example.org, without a path or a wildcard")
    }

    private func grant(
        _ value: AccessValue, tokens: Set<String>, _ proxy: AccessRules.Proxy?
    ) throws(SourceError) -> AccessRules.Grant {
        let keys = try value.keys("to", "can", "matchers")
        var grant = AccessRules.Grant()
        for entry in try keys("to").nonEmptyList() {
            grant.subjects.insert(try subject(entry, tokens: tokens, proxy))
        }
        for entry in try keys("can").nonEmptyList() {
            guard let right = AccessRules.Right(name: try entry.text()) else {
                let rights = AccessRules.Right.allCases.map(\.rawValue)
                throw entry.unexpected("one of " + rights.joined(separator: ", "))
            }
            grant.rights.insert(right)
        }
        guard !keys("matchers").isMissing else { return grant }
        if grant.rights.isDisjoint(with: [.silence, .bypassPolicy]) {
            throw keys("matchers").error(
                "they confine only silence and bypass-policy, and this grant has neither")
        }
        // An empty `matchers` list must not grant the right for all alerts.
        for entry in try keys("matchers").nonEmptyList() { grant.matchers += try matchers(entry) }
        return grant
    }

    private func subject(
        _ value: AccessValue, tokens: Set<String>, _ proxy: AccessRules.Proxy?
    ) throws(SourceError) -> AccessRules.Subject {
        let parts = try value.text().split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
        switch (parts[0], parts.count > 1 ? String(parts[1]) : nil) {
        case ("anyone", nil): return .anyone
        case ("signed-in", nil): return .signedIn
        case ("user", let name?) where !name.isEmpty: return .user(name)
        case ("token", let name?):
            guard tokens.contains(name) else { throw value.unexpected("token: and a name from tokens") }
            return .token(name)
        case ("group", let name?) where !name.isEmpty:
            guard let proxy, !proxy.groupsHeader.isEmpty else {
                throw value.error("nobody is in a group unless proxy has a groups_header")
            }
            if let separator = proxy.groupsSeparator.first, name.contains(separator) {
                throw value.error(
                    "nobody is in a group whose name contains \(Quote.quote(proxy.groupsSeparator)), "
                        + "the groups_separator of proxy")
            }
            return .group(name)
        default: throw value.unexpected("anyone, signed-in, token:NAME, user:NAME or group:NAME")
        }
    }

    private func matchers(_ value: AccessValue) throws(SourceError) -> [Matcher] {
        switch MatcherParser(dialect: dialect).parseList(try value.text(), origin: .config).result {
        case .success(let matchers) where matchers.isEmpty: throw value.unexpected("a matcher")
        case .success(let matchers): return matchers
        case .failure(let error):
            throw value.isQuotable
                ? value.error(error.text) : value.unexpected("a matcher such as team=\"db\"")
        }
    }

    private static func isWord(_ text: String) -> Bool {
        !text.isEmpty && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0)) }
    }
}

extension AccessRules {
    /// Warnings about a file that is valid but would cause alerts to be lost.
    package var problems: [ReviewFinding] {
        guard !grants.contains(where: { $0.rights.contains(.send) }) else { return [] }
        return [
            ReviewFinding(
                .warning, "nobody-may-send", at: ConfigPath().key("grants"),
                "the access file gives nobody the permission send: all alerts are rejected",
                suggestion: "Give it to the token of Prometheus.")
        ]
    }
}
