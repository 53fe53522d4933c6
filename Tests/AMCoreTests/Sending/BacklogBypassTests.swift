import AMTesting
import AMText
import Testing

@testable import AMCore

/// Pages of a quiet route while another route of the same receiver has a storm. The limits are the real ones,
/// unless a test says otherwise.
@Suite struct BacklogBypassTests {
    /// The root route, which waits for a second, and a route without a wait for each name in `routes`.
    private static func settings(routes: [String] = ["urgent"], kinds: [String] = ["webhook"]) throws
        -> Settings
    {
        var settings = Settings.simple(interval: 60)
        settings.receivers[0].integrations = kinds.map {
            IntegrationRef(kind: $0, index: 0, sendResolved: true)
        }
        settings.route.children = try routes.map { name in
            var child = settings.route
            child.groupWait = .zero
            child.matchers = [try Matcher(name: "route", op: .equal, value: name)]
            return child
        }
        return settings
    }

    /// At 1.25 s, an integration is at its capacity of 16 attempts with the root route's groups, and 24 more
    /// of them wait until 2 s or longer. No attempt ends by itself.
    private static func storm(_ settings: Settings, respond: [String] = []) -> EngineScene {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        (options.limits.attempts, options.limits.backlog) = (16, 16)
        var scene = EngineScene(settings, options: options)
        scene.respond = { respond.contains($0.integration.kind) ? .delivered(keep: nil) : nil }
        for number in 0..<40 { scene.post(["alertname": "Storm\(number)"], until: 1000) }
        scene.advance(to: 1.25)
        return scene
    }

    @Test func `five urgent groups of 40 alerts leave at once, and the storm keeps waiting`() throws {
        var scene = Self.storm(try Self.settings())
        scene.page(0..<5, alerts: 40)
        #expect(scene.pageTimes() == Array(repeating: 1.25, count: 5))
        #expect(scene.notifications.count == 16 + 5)
        #expect(scene.notifications.suffix(5).allSatisfy { $0.notification.alerts.count == 40 })
    }

    @Test func `only the notifications that have skipped say so`() throws {
        var scene = Self.storm(try Self.settings())
        scene.page(0..<9)
        scene.advance(to: 10)
        let skipped = scene.notifications.map(\.notification).filter(\.hasSkippedBacklog)
        #expect(scene.notifications.count == 40 + 9)
        #expect(skipped.map(\.names) == (0..<8).map { "+Page\($0)" })
    }

    @Test func `a page also skips the deliveries that wait, while another integration keeps up`() throws {
        var scene = Self.storm(try Self.settings(kinds: ["webhook", "slack"]), respond: ["slack"])
        scene.page(0..<9)
        scene.advance(to: 5)
        #expect(scene.pageTimes(kind: "slack") == Array(repeating: 1.25, count: 9))
        #expect(scene.pageTimes() == Array(repeating: 1.25, count: 8) + [2.25])
    }

    @Test func `the ninth attempt of a route waits, and later groups do not overtake it`() throws {
        var scene = Self.storm(try Self.settings())
        scene.page(0..<9)
        scene.endPages()
        scene.page(9..<10)
        #expect(scene.pageTimes().count == 8)
        scene.advance(to: 5)
        #expect(scene.pageTimes().count == 10)
    }

    @Test func `a later delivery of a route does not overtake one that waits`() throws {
        var scene = Self.storm(try Self.settings(kinds: ["webhook", "slack"]), respond: ["slack"])
        scene.page(0..<9)
        scene.endPages()
        scene.page(9..<10)
        #expect(scene.pageTimes().count == 8)
    }

    @Test func `a route skips again when its attempts have ended`() throws {
        var scene = Self.storm(try Self.settings())
        for round in 0..<3 {
            scene.page(8 * round..<8 * round + 8)
            scene.endPages()
        }
        #expect(scene.pageTimes() == Array(repeating: 1.25, count: 24))
    }

    @Test func `a route skips again when nothing of it waits any more`() throws {
        var scene = Self.storm(try Self.settings())
        scene.page(0..<9)
        scene.advance(to: 5)
        scene.endPages()
        scene.page(9..<10)
        #expect(scene.pageTimes().dropFirst(8) == [3.25, 5])
    }

    @Test func `pages that hang at one integration do not make the route wait at another`() throws {
        var scene = Self.storm(try Self.settings(kinds: ["webhook", "slack"]))
        scene.page(0..<8)
        scene.endPages(kind: "slack")
        scene.page(8..<9)
        #expect(scene.pageTimes(kind: "slack").count == 9 && scene.pageTimes().count == 8)
    }

    /// A notification with 32 alerts counts as two attempts.
    @Test(arguments: [(1, 16), (32, 8)])
    func `a storm over many routes at most doubles the attempts`(alerts: Int, skipping: Int) throws {
        let routes = (0..<20).map { "r\($0)" }
        var scene = Self.storm(try Self.settings(routes: routes))
        for (number, route) in routes.enumerated() {
            scene.page(number..<number + 1, alerts: alerts, route: route)
        }
        #expect(scene.pageTimes().count == skipping)
    }

    @Test func `attempts that did not skip leave room for those that do`() throws {
        var scene = Self.storm(try Self.settings())
        scene.advance(to: 5)
        #expect(scene.notifications.count == 40)
        scene.page(0..<1)
        #expect(scene.pageTimes() == [5])
    }

    @Test func `after a reload that swaps the routes' positions, each keeps its own attempts`() throws {
        var scene = Self.storm(try Self.settings(routes: ["busy", "urgent"]))
        scene.page(0..<9, route: "busy")
        scene.turn([.reload(try Self.settings(routes: ["urgent", "busy"]), generation: 1)])
        scene.page(100..<101, route: "busy")
        scene.page(200..<205)
        #expect(scene.pageNames == (Array(0..<8) + Array(200..<205)).map { "Page\($0)" })
        scene.respond = { _ in .delivered(keep: nil) }
        scene.advance(to: 10)
        #expect(scene.notifications.count == 40 + 15 && scene.value.brokenInvariants() == [])
    }

    @Test func `the attempts of a route that a reload removes no longer count`() throws {
        var scene = Self.storm(try Self.settings(routes: ["first", "second", "urgent"]))
        scene.page(0..<8, route: "first")
        scene.page(8..<16, route: "second")
        scene.turn([.reload(try Self.settings(), generation: 1)])
        scene.page(100..<101)
        #expect(scene.pageNames.last == "Page100")
    }
}

extension EngineScene {
    fileprivate var pageNames: [String] { pages().map { $0.notification.groupLabels["alertname"] ?? "" } }

    private func pages(kind: String = "webhook") -> [(at: Double, notification: Notification)] {
        notifications.filter {
            $0.notification.integration.kind == kind
                && $0.notification.groupLabels["alertname"]?.hasPrefix("Page") == true
        }
    }

    fileprivate func pageTimes(kind: String = "webhook") -> [Double] { pages(kind: kind).map(\.at) }

    /// Posts a group for each number, all in one request.
    fileprivate mutating func page(_ numbers: Range<Int>, alerts: Int = 1, route: String = "urgent") {
        let posted = numbers.flatMap { number in
            (0..<alerts).map {
                PlainAlert(labels: ["alertname": "Page\(number)", "route": route, "pod": "\($0)"])
            }
        }
        turn([.alerts(AlertBatch(alerts: posted, now: now.wall), request())])
        advance(to: seconds)
    }

    /// Lets the attempts of all pages succeed.
    fileprivate mutating func endPages(kind: String = "webhook") {
        turn(
            pages(kind: kind).map {
                .delivered(DeliveryOutcome(id: $0.notification.id, result: .delivered(keep: nil), seconds: 0))
            })
    }
}
