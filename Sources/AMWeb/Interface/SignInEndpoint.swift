internal import AMBytes

/// Makes a browser ask for credentials, which it never does while `anyone` may read.
enum SignInEndpoint {
    /// GET /sign-in. The path has one segment, because a browser sends a password unasked only at and below
    /// the folder of the path that has demanded it.
    static func get(_ call: inout EndpointCall) -> WebAction {
        // Relative, as all addresses of the interface are. The browser keeps the fragment.
        guard call.caller.isAnonymous else { return .answer(Responses.redirect(302, to: "./", "GET")) }
        var answer = Responses.problem(
            401, "you are not signed in: this request has no password, no token and no user from a proxy")
        answer.headers.add("WWW-Authenticate", "Basic")
        return .answer(answer)
    }
}
