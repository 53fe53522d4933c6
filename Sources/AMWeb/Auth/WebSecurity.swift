internal import AMBytes
import AMCore
package import AMMessages
package import AMText

/// What the web configuration file requires of every request.
/// Source: prometheus/exporter-toolkit web/handler.go.
package struct WebSecurity: Sendable, Equatable {
    /// Users with their bcrypt hashes. If there are users but no access file, all paths require a login.
    package var users: [String: String]
    /// Headers that are added to every response, except rate limit rejections.
    package var headers: [HTTPFields.Field]
    /// The limit for all clients together.
    package var rateLimit: RateLimit?

    package struct RateLimit: Sendable, Equatable {
        /// The time after which one more request is allowed.
        package var interval: GoDuration
        /// How many requests may come at once after a pause.
        package var burst: Int
        package init(interval: GoDuration, burst: Int) {
            self.interval = interval
            self.burst = burst
        }
    }

    /// By default nothing is required.
    package init(
        users: [String: String] = [:], headers: [HTTPFields.Field] = [], rateLimit: RateLimit? = nil
    ) {
        self.users = users
        self.headers = headers
        self.rateLimit = rateLimit
    }

    /// A password that must be compared with a hash.
    package struct PasswordCheck: Sendable, Equatable {
        package var password: String
        package var hash: String
        /// Whether the user exists. The password is compared even for an unknown user, so that the response
        /// time does not reveal which users exist.
        package var isKnownUser: Bool
        /// Identifies the result in the cache.
        package var key: BasicAuthCache.Key
    }

    /// The hash with which the passwords of unknown users are compared. No password matches it.
    private static let nobody = "$2b$10$N0b0dyHasThisPasswordul6vN2AqhpBG04s3D441lMW0SU5t9D3K"

    /// Returns the user of a request and the password check to run, or nil without Basic credentials.
    func passwordCheck(of request: HTTPRequest) -> (user: String, check: PasswordCheck)? {
        guard let (user, password) = BasicCredentials.read(request) else { return nil }
        let hash = users[user] ?? Self.nobody
        let key = BasicAuthCache.Key(user: user, hash: hash, password: password)
        return (
            user, PasswordCheck(password: password, hash: hash, isKnownUser: users[user] != nil, key: key)
        )
    }

    var unauthorized: HTTPResponse {
        var response = Responses.error(401, "Unauthorized")
        response.headers.add("WWW-Authenticate", "Basic")
        return marked(response)
    }

    /// Adds the configured headers to a response. Existing headers stay, except the default
    /// `Content-Security-Policy` of the web interface.
    package func marked(_ response: HTTPResponse) -> HTTPResponse {
        var marked = response
        for field in headers where [nil, Pages.securityPolicy].contains(marked.headers[field.name]) {
            marked.headers[field.name] = field.value
        }
        return marked
    }

    /// The response to a request beyond the rate limit.
    package static var tooManyRequests: HTTPResponse { Responses.error(429, "Too Many Requests") }
}

/// A rate limiter: one token is added each interval, up to the burst, and each request consumes one.
/// Source: golang.org/x/time/rate Limiter.
package struct TokenBucket: Sendable {
    private let limit: WebSecurity.RateLimit
    private var tokens: Double
    private var last: SteadyTime

    /// A full bucket.
    package init(_ limit: WebSecurity.RateLimit, at now: SteadyTime) {
        self.limit = limit
        tokens = Double(limit.burst)
        last = now
    }

    /// Consumes a token. Returns false if there is none.
    package mutating func allow(at now: SteadyTime) -> Bool {
        guard limit.interval > .zero else { return true }
        if now > last {
            let added = Double((now - last).nanoseconds) / Double(limit.interval.nanoseconds)
            tokens = min(Double(limit.burst), tokens + added)
            last = now
        }
        guard tokens >= 1 else { return false }
        tokens -= 1
        return true
    }
}

/// User and password of a request.
enum BasicCredentials {
    /// Reads the `Authorization` header. Source: Go net/http Request.BasicAuth.
    static func read(_ request: HTTPRequest) -> (user: String, password: String)? {
        guard let header = request.headers["Authorization"],
            String(header.prefix(6)).equalsIgnoringASCIICase("Basic ")
        else { return nil }
        // Invalid Base64 gives no user: the response is the same as for a wrong password.
        guard let bytes = try? Base64.standard.decode(String(header.dropFirst(6))),
            let colon = bytes.firstIndex(of: UInt8(ascii: ":"))
        else { return nil }
        return (GoUTF8.string(Array(bytes[..<colon])), GoUTF8.string(Array(bytes[(colon + 1)...])))
    }
}
