package import AMBytes
package import AMCore
package import AMMessages
internal import AMText

/// Authenticates and authorises requests. This is the only check of an endpoint's `Access`.
package struct WebGate: Sendable {
    package enum Decision: Sendable {
        case allowed(Caller)
        case denied(HTTPResponse)
        /// A password must be compared with its hash, which is slow. Decide again with the result.
        case needsBcrypt(WebSecurity.PasswordCheck)
    }

    package var security = WebSecurity()
    /// The rules of the access file. If nil, every user may do everything except bypass the silence policy.
    package var rules: AccessRules?
    package var origins = OriginRule()
    /// The value of `--web.user-header`.
    private let userHeader: String
    private let address: @Sendable (String) -> IPAddress?

    /// - Parameter address: Parses an IP address.
    package init(userHeader: String = "", address: @escaping @Sendable (String) -> IPAddress?) {
        self.userHeader = userHeader
        self.address = address
    }

    /// - Parameter passwords: The results of earlier comparisons.
    package func decide(_ request: HTTPRequest, needing access: Access, _ passwords: BasicAuthCache)
        -> Decision
    {
        // A signed link is authorised only by the token in its URL, which the endpoint checks. Its headers
        // are ignored, because such requests bypass the login proxy.
        if access.isSigned { return .allowed(Caller(named: nil)) }
        let origin = origins.permission(of: request, listed: rules?.origins)
        if let cause = originRejection(of: request, needing: access) { return deny(403, cause, origin) }
        guard let rules else { return decideByUsers(request, origin, passwords) }
        let identity: Identity
        switch access {
        case .open, .signed: identity = proxyUser(request, rules.proxy) ?? Identity()
        case .user:
            switch identify(request, rules, passwords) {
            case .known(let found): identity = found
            case .wrong:
                return deny(
                    401, "the token, or the user and password, are wrong" + proxyHint(request, rules), origin)
            case .needsBcrypt(let check): return .needsBcrypt(check)
            }
        }
        var caller = Caller(identity.subjects, rules)
        (caller.name, caller.author, caller.token) = (identity.name, identity.user, identity.token)
        (caller.origin, caller.verifiedPasswords) = (origin, identity.verifiedPasswords)
        guard case .user(let right) = access, !caller.rights.contains(right) else { return .allowed(caller) }
        let lack = caller.name.map { "which \($0) does not have" } ?? "and has no credentials"
        return deny(
            caller.name == nil ? 401 : 403,
            "this request needs the permission \(right.rawValue), \(lack)" + proxyHint(request, rules), origin
        )
    }

    /// Returns why a cross-origin request is rejected, or nil if it is allowed or does not come from a web
    /// page.
    ///
    /// Without an access file, a request that needs a CORS preflight is never rejected here. It may come from
    /// the server's own page, which looks cross-origin over plain HTTP behind a proxy that replaces `Host`.
    /// If the page really is foreign, the preflight fails, and the browser never sends the request.
    ///
    /// With an access file there is no such exception. The request then carries a user's rights, and a proxy
    /// that responds to preflights itself could let a foreign page use them.
    package func originRejection(of request: HTTPRequest, needing access: Access) -> String? {
        guard !access.isSigned, origins.permission(of: request, listed: rules?.origins) == .refused,
            origins.isChangeFromElsewhere(request, needing: access.right),
            rules != nil || !CrossOrigin.needsPreflight(request)
        else { return nil }
        let cause =
            rules == nil
            ? "neither --web.cors.origin nor --web.external-url has it"
            : "it is not listed under origins in the access file"
        return "a page of another origin may not send this request: " + cause
    }

    private func proxyHint(_ request: HTTPRequest, _ rules: AccessRules) -> String {
        rules.proxy.flatMap { ProxyHeaders(request, $0, address).explanation }.map { "; " + $0 } ?? ""
    }

    /// Whether the current rules still allow a request that is in flight. It reuses the request's earlier
    /// password check instead of running bcrypt. If the user's hash has changed since, that check no longer
    /// applies, and the result is false.
    package func stillAllows(_ request: HTTPRequest, needing access: Access, of caller: Caller) -> Bool {
        if case .allowed = decide(request, needing: access, caller.verifiedPasswords) { true } else { false }
    }

    private func decideByUsers(
        _ request: HTTPRequest, _ origin: CrossOrigin, _ passwords: BasicAuthCache
    ) -> Decision {
        var caller = Caller(named: request.user(in: userHeader))
        caller.origin = origin
        if security.users.isEmpty { return .allowed(caller) }
        switch basicUser(request, passwords) {
        case .known(let identity):
            (caller.name, caller.verifiedPasswords) = (
                caller.name ?? identity.name, identity.verifiedPasswords
            )
            return .allowed(caller)
        case .wrong: return .denied(security.unauthorized)
        case .needsBcrypt(let check): return .needsBcrypt(check)
        }
    }

    private func deny(_ status: Int, _ text: String, _ origin: CrossOrigin) -> Decision {
        var response = origin.mark(Responses.problem(status, text), hasOrigin: true)
        if status == 401 { response.headers.add("WWW-Authenticate", "Basic") }
        return .denied(security.marked(response))
    }

    // Authentication.

    /// Who has made a request. The default is the identity of a request without credentials.
    private struct Identity {
        var name: String?
        var user: String?
        var token: String?
        var subjects: Set<AccessRules.Subject> = [.anyone]
        var verifiedPasswords = BasicAuthCache()

        init() {}

        init(token: String) {
            (name, self.token) = ("token:" + token, token)
            subjects = [.anyone, .signedIn, .token(token)]
        }

        init(user: String, groups: [String] = []) {
            (name, self.user) = (user, user)
            subjects = Set([.anyone, .signedIn, .user(user)] + groups.map(AccessRules.Subject.group))
        }
    }

    private enum Identification {
        case known(Identity)
        case wrong
        case needsBcrypt(WebSecurity.PasswordCheck)
    }

    private func identify(
        _ request: HTTPRequest, _ rules: AccessRules, _ passwords: BasicAuthCache
    ) -> Identification {
        // Check the proxy's user first, because the proxy may also forward the `Authorization` header of its
        // own login.
        if let user = proxyUser(request, rules.proxy) { return .known(user) }
        guard let header = request.headers["Authorization"], !header.isEmpty else {
            return .known(Identity())
        }
        let isBearer = String(header.prefix(7)).equalsIgnoringASCIICase("Bearer ")
        let token =
            isBearer
            ? String(header.dropFirst(7)).trimmingWhiteSpace() : BasicCredentials.read(request)?.password
        // This lookup is not constant-time, but its timing can leak only SHA-256 digests, not tokens.
        if let name = token.flatMap({ rules.tokens[Digest.sha256($0)] }) {
            return .known(Identity(token: name))
        }
        return security.users.isEmpty ? .wrong : basicUser(request, passwords)
    }

    private func basicUser(_ request: HTTPRequest, _ passwords: BasicAuthCache) -> Identification {
        guard let (user, check) = security.passwordCheck(of: request) else { return .wrong }
        guard let isMatch = passwords[check.key] else { return .needsBcrypt(check) }
        guard isMatch, check.isKnownUser else { return .wrong }
        var identity = Identity(user: user)
        identity.verifiedPasswords.remember(check.key, isMatch: true)
        return .known(identity)
    }

    private func proxyUser(_ request: HTTPRequest, _ proxy: AccessRules.Proxy?) -> Identity? {
        guard let headers = proxy.map({ ProxyHeaders(request, $0, address) }), let user = headers.user
        else { return nil }
        return Identity(user: user, groups: headers.groups)
    }
}

extension HTTPRequest {
    /// The user that a proxy has named. The last header counts: a proxy may add its own to the client's.
    func user(in header: String) -> String? { headers.values(header).last.flatMap { $0.isEmpty ? nil : $0 } }
}
