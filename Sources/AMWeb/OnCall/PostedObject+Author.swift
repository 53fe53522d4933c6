internal import AMCore
internal import AMText

extension PostedObject {
    /// Returns the name to record as the author of the request: the authenticated user, or else a name based
    /// on `createdBy` in the body.
    func author(_ caller: Caller) throws(APIError) -> String {
        if let user = caller.author { return user }
        return caller.author(naming: try givenName())
    }

    func givenName() throws(APIError) -> String {
        try member("createdBy", Caller.expectedName) { $0.string.flatMap(Caller.validName) }
    }
}

extension QueryParameters {
    /// The name that a client without a login gives for itself, or nil if it gives none.
    func givenName() throws(APIError) -> String? {
        try value("createdBy", Caller.expectedName, Caller.validName)
    }
}

extension Caller {
    fileprivate static let expectedName = "a name of 1 to \(ButtonPress.maxNameLength) characters"

    fileprivate static func validName(_ text: String) -> String? {
        let name = text.trimmingWhiteSpace()
        return 1...ButtonPress.maxNameLength ~= name.unicodeScalars.count ? name : nil
    }

    /// Returns the author to record. If the caller uses a token and also gives a name, the result has both,
    /// such as `alice (token:ci)`. The history of a silence uses the same form.
    /// - Returns: An empty name if the caller is unknown and gives none.
    func author(naming given: String?) -> String {
        guard author == nil, let given else { return name ?? "" }
        return name.map { $0 == given ? given : "\(given) (\($0))" } ?? given
    }
}
