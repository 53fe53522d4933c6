internal import AMBytes

/// Makes a browser ask for credentials, which it never does while `anyone` may read.
enum SignInEndpoint {
    /// GET /sign-in. The path has only one segment, because a browser resends a password automatically only
    /// for URLs in and below the directory of the path that asked for it.
    static func get(_ call: inout EndpointCall) -> WebAction {
        // Relative, like all URLs of the web interface. The browser keeps the fragment.
        guard call.caller.isAnonymous else { return .answer(Responses.redirect(302, to: "./", "GET")) }
        var answer = Responses.problem(
            401, "you are not signed in: this request has no password, no token and no user from a proxy")
        answer.headers.add("WWW-Authenticate", "Basic")
        return .answer(answer)
    }
}
