import AMMessages
import Testing

@testable import AMWeb

/// Signing in on a server that anyone may read.
struct SignInTests {
    private typealias Person = AccessScene.Person

    private static let rules = """
        proxy: {networks: [10.1.0.0/16], user_header: X-User}
        grants: [{to: [anyone], can: [read]}, {to: [signed-in], can: [silence]}]
        """

    @Test func `a reader without credentials is asked for them`() throws {
        var scene = try AccessScene(rules: Self.rules)
        let response = scene.ask(Person(), "GET", "/sign-in")
        #expect(response.status == 401)
        #expect(response.headers["WWW-Authenticate"] == "Basic")
        #expect(try scene.bootstrap(Person(), "anonymous") == "true")
    }

    @Test func `whoever is signed in goes back to the interface`() throws {
        var scene = try AccessScene(rules: Self.rules)
        for person in [Person.basic("alice", "s3cret"), .proxied("dba")] {
            let response = scene.ask(person, "GET", "/sign-in")
            #expect(response.status == 302)
            #expect(response.headers["Location"] == "./")
            #expect(try scene.bootstrap(person, "anonymous") == nil)
        }
    }

    @Test func `without an access file nobody is asked`() throws {
        var scene = try AccessScene(rules: nil)
        #expect(scene.ask(Person(), "GET", "/sign-in").status == 302)
        #expect(try scene.bootstrap(Person(), "anonymous") == nil)
    }
}
