/// Finds the receiver of a person.
extension Settings {
    /// - Parameter name: A login name, or the name of a token.
    package func receiver(ofUser name: String) -> String? { receiversByUser[ByteKey(name)] }

    /// - Parameter author: A name as the API records it: a user name, `token:NAME`, or `PERSON (token:NAME)`
    ///   for a token that names a person. The token's own receiver takes precedence.
    package func receiver(ofAuthor author: String) -> String? {
        if let own = receiver(ofUser: author) { return own }
        guard author.hasSuffix(")"), let open = author.lastIndex(of: "(") else {
            return receiver(ofLogin: author[...])
        }
        return receiver(ofLogin: author[open...].dropFirst().dropLast())
            ?? receiver(ofUser: String(author[..<open].dropLast()))
    }

    private func receiver(ofLogin login: Substring) -> String? {
        receiver(ofUser: String(login.hasPrefix("token:") ? login.dropFirst("token:".count) : login))
    }
}
