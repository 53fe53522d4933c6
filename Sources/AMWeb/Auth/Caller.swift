internal import AMBytes
package import AMCore

/// Who has made a request, and what they may do.
package struct Caller: Sendable {
    /// Whom the history names for a change: a user, or `token:NAME`; nil: nobody is known.
    package var name: String?
    /// The user who replaces the posted author of a silence; nil: that author stays.
    package var author: String?
    /// The name of the token with which the caller has authenticated, if any.
    var token: String?
    package var rights: Set<Access.Right> = [.send, .page, .read, .silence, .reload]
    package var silences = SilencePermission.standard
    /// Whether the caller has only the rights that an access file gives to `anyone`.
    var isAnonymous = false
    var origin = CrossOrigin.any
    /// The other origin whose page asks for a change, if it may do so only because every page may.
    package var uncheckedOrigin: String?
    /// The check of a password that has admitted the request, if one did.
    var proof = BasicAuthCache()

    /// A caller of a server without an access file.
    /// - Parameter user: The one that `--web.user-header` names.
    init(named user: String?) {
        name = user
        author = user
    }

    /// A caller with what all grants to these subjects add up to.
    init(_ subjects: Set<AccessRules.Subject>, _ rules: AccessRules) {
        let grants = rules.grants.filter { !$0.subjects.isDisjoint(with: subjects) }
        func scopes(of right: Access.Right) -> [SilencePermission.Scope] {
            var seen: Set<SilencePermission.Scope> = []
            let all = grants.filter { $0.rights.contains(right) }.map(\.matchers)
            return all.contains(where: \.isEmpty) ? [[]] : all.filter { seen.insert($0).inserted }
        }
        isAnonymous = !subjects.contains(.signedIn)
        rights = Set(grants.flatMap(\.rights))
        if rights.contains(.send) { rights.insert(.page) }
        silences = SilencePermission(scopes: scopes(of: .silence), bypassScopes: scopes(of: .bypassPolicy))
    }
}
