internal import AMMessages

/// Makes a browser ask for a password. If the access file lets `anyone` read, the web interface loads without
/// a 401, so the browser would never ask.
enum SignInEndpoint {
    /// GET /sign-in. The path has only one segment, because a browser resends a password automatically only
    /// for URLs in and below the directory of the path that asked for it.
    static func get(_ call: inout EndpointCall) -> WebAction {
        // If the user is signed in, redirect to the web interface. The browser keeps the `#…` part of the
        // URL, so the user returns to the same screen. The location is relative, so it also works behind a
        // proxy.
        guard call.caller.isAnonymous else { return .respond(Responses.redirect(302, to: "./", "GET")) }
        var response = Responses.problem(
            401, "you are not signed in: this request has no password, no token and no user from a proxy")
        response.headers.add("WWW-Authenticate", "Basic")
        return .respond(response)
    }
}
