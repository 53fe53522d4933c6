import AMBytes
import AMCore
import AMMessages
import AMText
import AMWeb
import Testing

@Suite struct WebSecurityTests {
    private static let security = WebSecurity(
        users: ["alice": "$2b$05$abcdefghijklmnopqrstuuLK7U1u6pVRmL7L1BBM2aS35PSZnDXlK"],
        headers: [.init("X-Frame-Options", "deny"), .init("X-Content-Type-Options", "sniff")])

    private static func decide(_ authorization: String?, _ cache: BasicAuthCache) -> WebGate.Decision {
        var gate = WebGate { _ in nil }
        gate.security = security
        let request = HTTPRequest("GET", "/", authorization.map { [("Authorization", $0)] } ?? [])
        return gate.decide(request, needing: .user(.read), cache)
    }

    /// Decides as the server does, with the passwords compared.
    private static func decision(_ authorization: String?, _ cache: inout BasicAuthCache) -> (
        Bool, asked: Bool
    ) {
        switch decide(authorization, cache) {
        case .allowed: return (true, false)
        case .denied: return (false, false)
        case .needsBcrypt(let question):
            let isMatch = Bcrypt.matches(password: question.password, hash: question.hash)
            cache.remember(question.key, isMatch: isMatch)
            if case .allowed = decide(authorization, cache) { return (true, true) }
            return (false, true)
        }
    }

    @Test func `only a correct password is accepted, and each is compared once`() {
        var cache = BasicAuthCache()
        let cases: [(String?, Bool, Bool)] = [
            (nil, false, false), ("Bearer abc", false, false), ("Basic ???", false, false),
            ("Basic YWxpY2U=", false, false), ("Basic YWxpY2U6czNjcmV0", true, true),
            ("basic YWxpY2U6czNjcmV0", true, false), ("Basic YWxpY2U6d3Jvbmc=", false, true),
            ("Basic YWxpY2U6d3Jvbmc=", false, false), ("Basic bWFsbG9yeTpzM2NyZXQ=", false, true),
            ("Basic bWFsbG9yeTpzM2NyZXQ=", false, false),
        ]
        var wrong: [String] = []
        for (header, passes, isAsked) in cases where Self.decision(header, &cache) != (passes, isAsked) {
            wrong.append(header ?? "none")
        }
        #expect(wrong.isEmpty)
    }

    @Test func `a rejection has the configured headers, and its own take precedence`() {
        guard case .denied(let response) = Self.decide(nil, BasicAuthCache()) else {
            Issue.record("nobody passes without a password")
            return
        }
        let shown = [
            "\(response.status)", response.headers["WWW-Authenticate"], response.headers["X-Frame-Options"],
            response.headers["X-Content-Type-Options"], text(response),
        ]
        #expect(shown == ["401", "Basic", "deny", "nosniff", "Unauthorized\n"])
    }

    @Test func `at most a hundred results are cached`() {
        var cache = BasicAuthCache()
        var keys: [BasicAuthCache.Key] = []
        for i in 0..<130 {
            let header = "Basic " + Base64.standard.encode(Array("alice:p\(i)".utf8))
            if case .needsBcrypt(let question) = Self.decide(header, cache) {
                cache.remember(question.key, isMatch: false)
                keys.append(question.key)
            }
        }
        #expect(cache.count == 100 && cache[keys[29]] == nil && cache[keys[30]] == false)
    }

    @Test func `tokens come one each interval up to the burst`() {
        let limit = WebSecurity.RateLimit(interval: .seconds(1), burst: 2)
        var bucket = TokenBucket(limit, at: SteadyTime(nanoseconds: 0))
        // Milliseconds, and whether a request may pass.
        let steps: [(Int64, Bool)] = [
            (0, true), (0, true), (0, false), (900, false), (1100, true), (1200, false), (10_000, true),
            (10_000, true), (10_000, false),
        ]
        let wrong = steps.filter { bucket.allow(at: SteadyTime(nanoseconds: $0.0 * 1_000_000)) != $0.1 }
        var none = TokenBucket(.init(interval: .zero, burst: 0), at: SteadyTime(nanoseconds: 0))
        #expect(wrong.isEmpty && none.allow(at: SteadyTime(nanoseconds: 1)))
    }
}
