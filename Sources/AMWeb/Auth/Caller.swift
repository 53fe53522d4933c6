package import AMCore
internal import AMMessages

/// Who has made a request, and what they may do.
package struct Caller: Sendable {
    /// The name that the history records for a change: a user or `token:NAME`. Nil if the caller is unknown.
    package var name: String?
    /// The user whose name replaces the posted `createdBy` of a silence, or nil to keep the posted name.
    /// Without an access file, only `--web.user-header` sets it.
    package var author: String?
    /// The name of the token with which the caller has authenticated, if any.
    var token: String?
    package var rights: Set<Access.Right> = Self.defaultRights
    package var silences = SilencePermission.standard
    /// Whether the caller has only the rights that an access file gives to `anyone`.
    var isAnonymous = false
    var origin = CrossOrigin.refused
    /// The successful password check of this request, if any. A long-running request is authorised again
    /// later (`WebGate.stillAllows`), and this result saves running bcrypt again.
    var verifiedPasswords = BasicAuthCache()

    private static let defaultRights: Set<Access.Right> = [.send, .page, .read, .silence, .reload]

    /// A caller of a server without an access file.
    /// - Parameter user: The user in the header that `--web.user-header` names.
    init(named user: String?) {
        name = user
        author = user
    }

    /// Creates a caller with all rights that the access file grants to any of `subjects`, such as its user,
    /// groups or token.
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
