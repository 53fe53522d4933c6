import AMCore
import AMTesting
import AMText
import Testing

extension String {
    /// The `generatorURL` of Prometheus, which earns an alert the resolve grace.
    static let prometheusURL = "http://prometheus.example.org/graph?g0.expr=up+%3D%3D+0&g0.tab=1"
}

/// Which alerts get the resolve grace, with the default options.
struct RuleEvaluatorTests {
    struct Post {
        var at: Double
        var from: Double
        var until: Double?
        var url = ""

        init(_ at: Double, from: Double = 0, until: Double?, _ url: String = "") {
            (self.at, self.from, self.until, self.url) = (at, from, until, url)
        }
    }

    /// Whether the alert waits for its sender just after its last `endsAt`.
    private static func hasGrace(_ posts: [Post], name: String = "A") -> Bool {
        var scene = EngineScene(.simple(interval: 5_000))
        for post in posts {
            scene.advance(to: post.at)
            scene.generatorURL = post.url
            scene.post(
                ["alertname": name], from: post.from, until: post.until, annotations: ["summary": "g0.expr="])
        }
        return scene.lifeOfFirst(at: posts.map { $0.until ?? $0.at + 300 }.reduce(1, max) + 1) == .unconfirmed
    }

    @Test(
        arguments: [
            ("Prometheus", [Post(0, until: 240, .prometheusURL)], true),
            ("vmalert", [Post(0, until: 240, "http://host/vmalert/alert?group_id=1&alert_id=2")], true),
            ("Loki", [Post(0, until: 240, "http://host/explore?left=%7B")], true),
            ("Grafana", [Post(0, until: 240, "http://host/alerting/grafana/abc/view")], true),
            ("another link", [Post(0, until: 240, "http://host/explorer/g0.exp")], false),
            ("a job that posts twice", [Post(0, until: 240), Post(60, until: 300)], false),
            ("Grafana's contact point", [Post(0, until: nil), Post(60, until: nil, .prometheusURL)], false),
            ("a poller", [Post(0, until: 240), Post(60, from: 60, until: 300)], false),
            ("a job with its run's start", [Post(0, until: 240), Post(60, from: 1, until: 300)], false),
            ("a job with one old start", [Post(0, until: 240), Post(240, until: 480)], false),
            ("a job that retries its post", [Post(0, until: 240), Post(60, until: 240)], false),
            (
                "a job after an evaluator",
                [Post(0, until: 240, .prometheusURL), Post(60, from: 60, until: 300)], false
            ),
            (
                "a timeout after an evaluator", [Post(0, until: 900, .prometheusURL), Post(60, until: nil)],
                false
            ),
            ("an evaluator after a job", [Post(0, until: 240), Post(1, until: 240, .prometheusURL)], true),
        ] as [(String, [Post], Bool)])
    func `only the alerts of a rule evaluator get the grace`(sender: String, posts: [Post], hasGrace: Bool) {
        #expect(Self.hasGrace(posts) == hasGrace)
    }

    @Test(arguments: [290.0, 300]) func `a post that does not extend an alert leaves its grace`(end: Double) {
        #expect(Self.hasGrace([Post(0, until: 300, .prometheusURL), Post(61, from: 61, until: end)]))
    }

    /// The alert expires at 240. The post comes before that, or during the grace.
    @Test(arguments: [60.0, 400], [(0.05, false), (5, false), (6, true)])
    func `an end from a fast clock earns no grace`(second: Double, lead: (seconds: Double, hasGrace: Bool)) {
        let posts = [
            Post(0, until: 240, .prometheusURL), Post(second, until: second + lead.seconds, .prometheusURL),
        ]
        #expect(Self.hasGrace(posts) == lead.hasGrace)
    }

    @Test func `an evaluator whose alerts last only seconds gets the grace`() {
        #expect(Self.hasGrace([Post(0, until: 4, .prometheusURL), Post(1, until: 5, .prometheusURL)]))
    }

    @Test func `an alert whose expiry is its normal end gets no grace`() throws {
        let vectors = try VectorFile.json("pages/always-firing.json")
        let names = try ["always", "similar", "others"].map {
            try #require(vectors[$0]?.array).compactMap(\.string)
        }
        let all = names.joined() + ["DatasourceError", "DatasourceNoData"]
        let posts = [Post(0, until: 240, .prometheusURL), Post(60, until: 300, .prometheusURL)]
        #expect(all.filter { Self.hasGrace(posts, name: $0) } == names[2])
        #expect(all.filter(AlwaysFiring.describes) == names[0])
    }

    /// Each run takes a minute. The second failure extends the first, and the third follows its expiry.
    @Test func `a job's failure pages if the previous one has expired`() {
        var scene = EngineScene(.onCall())
        for second in [60.0, 200, 700] {
            scene.advance(to: second)
            scene.post(["alertname": "A"], from: second - 60, until: second + 240)
        }
        #expect(scene.attempts(until: 800).map { $0.suffix(2) } == ["+A", "-A", "+A"])
    }

    @Test func `by default, an alert waits for 20 minutes`() {
        var scene = EngineScene(.onCall())
        scene.generatorURL = .prometheusURL
        scene.post(["alertname": "A"], until: 240)
        #expect([1_439, 1_440].map { scene.lifeOfFirst(at: $0) } == [.unconfirmed, .resolved])
    }

    @Test func `the alert of a missing heartbeat is from no rule evaluator`() {
        var settings = Settings.simple(interval: 500)
        settings.heartbeats = [Heartbeat(name: "job", timeout: .seconds(60))]
        var scene = EngineScene(settings)
        scene.turn([.wake])
        scene.advance(to: 900)
        #expect(scene.disk.alerts.values.map(\.times.isFromRuleEvaluator) == [false])
    }

    /// A load balancer gives each post to another node.
    @Test(arguments: [false, true])
    func `the node that gets a post decides for its peers`(isPoller: Bool) {
        var scene = ClusterScene(.simple(interval: 500), count: 3) { $1.cluster?.sharesAlerts = true }
        scene.generatorURL = isPoller ? "" : .prometheusURL
        for (node, second) in [(0, 15.0), (1, 25), (2, 35)] {
            scene.run(to: second)
            scene.post(["alertname": "A"], from: isPoller ? second : 15, until: second + 20, to: [node])
        }
        scene.run(to: 58)
        for node in scene.nodes {
            let lives = node.disk.alerts.values.map {
                node.value.view().life(of: $0.times, at: scene.wall(58))
            }
            #expect(lives == [isPoller ? .resolved : .unconfirmed])
        }
    }

    /// The second peer's register differs in nothing else.
    @Test func `the newest register says whether an alert is from a rule evaluator, and that is stored`() {
        var node = NodeWithScriptedPeers()
        var marked = NodeWithScriptedPeers.Version("c", at: 9, 0...900)
        marked.times.isFromRuleEvaluator = true
        let versions = [.init("a", at: 8, 0...900), marked, .init("a", at: 10, 0...901)]
        for version in versions {
            node.receive(version)
            node.run(to: node.seconds + 3)
            #expect(node.storedTimes.map(\.isFromRuleEvaluator) == [version.times.isFromRuleEvaluator])
        }
    }
}
