import AMCore
import AMMessages
import AMText
import Testing

@testable import AMWeb

struct RejectedPostsTests {
    @Test func `the log has a line each minute, and the status warns until the posts have ceased`() {
        var posts = RejectedPosts()
        let start = SteadyTime(nanoseconds: 1)
        func reject(after seconds: Int64) -> Bool {
            let request = AccessScene.request(AccessScene.Person(), "POST", "/api/v2/alerts")
            let time = start + GoDuration(nanoseconds: seconds * 1_000_000_000)
            return posts.note(request, rejectedWith: Responses.problem(401, "wrong"), at: time) != nil
        }
        #expect([0, 30, 59, 60].map(reject) == [true, false, false, true])
        #expect(
            posts.warnings(at: start + .minutes(10)).first?
                .hasSuffix("4 so far. The last came from 10.0.0.9 and got 401: wrong.") == true)
        #expect(posts.warnings(at: start + .minutes(11)) == [])
        #expect(reject(after: 3_600))
        #expect(posts.warnings(at: start + .hours(1)).first?.contains(": 1 so far") == true)
        #expect(posts.counts[401] == 5)
    }
}
