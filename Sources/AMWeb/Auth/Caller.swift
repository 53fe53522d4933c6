internal import AMBytes
package import AMCore

/// Who has made a request, and what they may do.
package struct Caller: Sendable {
    /// The name that the history records for a change: a user or `token:NAME`. Nil if the caller is unknown.
    package var name: String?
    /// The user who replaces the posted author of a silence, or nil to keep that author.
    package var author: String?
    /// The name of the token with which the caller has authenticated, if any.
    var token: String?
    package var rights: Set<Access.Right> = [.send, .page, .read, .silence, .reload]
    package var silences = SilencePermission.standard
    /// Whether the caller has only the rights that an access file gives to `anyone`.
    var isAnonymous = false
    var origin = CrossOrigin.any
    /// The origin of a cross-origin request for a change, if it is allowed only because the API is open to
    /// every web page.
    package var uncheckedOrigin: String?
    /// The successful password check of this request, if any. `stillAllows` reuses it instead of running
    /// bcrypt.
    var verifiedPasswords = BasicAuthCache()

    /// A caller of a server without an access file.
    /// - Parameter user: The user in the header that `--web.user-header` names.
    init(named user: String?) {
        name = user
        author = user
    }

    /// A caller with the combined rights of all grants to these subjects.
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
