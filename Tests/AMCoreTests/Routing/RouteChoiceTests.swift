import AMText
import Testing

@testable import AMCore

/// Which routes an alert takes, while labels and configurations come and go.
struct RouteChoiceTests {
    /// The root notifies `team`, and each child notifies `backup`.
    private static func settings(_ matchers: [String], continues: Bool = false) throws -> Settings {
        var settings = Settings.simple(groupBy: .names([]))
        settings.receivers.append(Receiver(name: "backup", integrations: settings.receivers[0].integrations))
        settings.route.children = try matchers.map { text in
            var child = settings.route
            child.matchers = try MatcherParser(dialect: .fallback).parseList(text, origin: .config).result
                .get()
            (child.receiver, child.continues) = ("backup", continues)
            return child
        }
        return settings
    }

    /// An alert is collected within ten seconds of its end, and its labels with it.
    private static func scene(_ settings: Settings) -> EngineScene {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        (options.alertGCInterval, options.limits.labelsBeforeReuse, options.limits.slice) = (
            .seconds(5), 1, 1
        )
        return EngineScene(settings, options: options)
    }

    /// The positions of the routes of the alert in each slot.
    private static func routes(_ scene: EngineScene) -> [[Int]] {
        let view = scene.value.view()
        return view.alerts.indices.compactMap(view.routeSet).map { view.routeSets.lists[Int($0)] }
    }

    /// More than eight children are indexed.
    @Test(arguments: [4, 10], [false, true])
    func `an alert takes the first child that matches, and later ones with continue`(
        count: Int, continues: Bool
    ) throws {
        let matchers = [
            #"app=~"db.*""#, #"app=~".*db.*""#, #"app=~"a|b|db""#, #"app=~".*web.*""#, #"app=~"web-.*""#,
            #"app="c""#,
            #"app=~"c|d",zone="z""#, #"app!~"a|e|f""#, #"app!="e""#, #"zone="z""#,
        ]
        let settings = try Self.settings(Array(matchers.prefix(count)), continues: continues)
        let alerts = ["db", "my-db", "db-db", "a", "b", "c", "d", "e", "f", "g", "web-1", "a-web"].map {
            LabelSet([Label("app", $0)])
        }
        var scene = Self.scene(settings)
        for labels in alerts { scene.post(labels) }
        let expected = alerts.map { labels in
            let all = (1...count).filter { settings.route.children[$0 - 1].matchers.matches(labels) }
            return all.isEmpty ? [0] : continues ? all : [all[0]]
        }
        #expect(Self.routes(scene) == expected)
        let table = RouteTable(settings)
        #expect(alerts.map { table.steps(for: $0).filter { $0.outcome == .taken }.map(\.route) } == expected)
    }

    @Test func `a label that replaces a collected one is matched afresh`() throws {
        var scene = Self.scene(try Self.settings([#"app=~"db.*""#]))
        let taken = ["db1", "web", "db2"].flatMap { app in
            scene.post(["app": app], until: scene.seconds + 1)
            defer { scene.advance(to: scene.seconds + 15) }
            return Self.routes(scene)
        }
        #expect(taken == [[1], [0], [1]])
    }

    @Test func `a reload applies a change of continue`() throws {
        let matchers = [#"app="a""#, #"app!="b""#]
        var scene = Self.scene(try Self.settings(matchers))
        scene.post(["app": "a"])
        scene.turn([.reload(try Self.settings(matchers, continues: true), generation: 1)])
        #expect(Self.routes(scene) == [[1, 2]])
    }

    /// `c` takes the slot of `b`, and `d` a new one.
    @Test func `a prepared reload routes the alerts that came before and after its preparation`() throws {
        var scene = Self.scene(try Self.settings([]))
        let changed = try Self.settings([#"app="a""#, #"app="c""#, #"app="d""#])
        scene.post(["app": "a"])
        scene.post(["app": "b"], until: 1)
        for part in 0..<2 { scene.turn([.prepareReload(changed, generation: 1, part: part)]) }
        scene.advance(to: 15)
        for app in ["c", "d"] { scene.post(["app": app]) }
        scene.turn([.reload(changed, generation: 1)])
        #expect(Self.routes(scene) == [[1], [2], [3]])
    }

    @Test func `the labels of earlier routes and inhibition rules use no memory`() throws {
        var scene = Self.scene(try Self.settings([]))
        let sizes = try (1...6).map { number in
            func matchers(_ name: String) throws -> [Matcher] {
                [try Matcher(name: "\(name)\(number)", op: .equal, value: "x")]
            }
            var settings = try Self.settings(["route\(number)=x"])
            settings.route.groupBy = .names(["group\(number)"])
            settings.inhibitRules = [
                InhibitRule(
                    source: try matchers("source"), target: try matchers("target"), equal: ["equal\(number)"])
            ]
            scene.turn([.reload(settings, generation: number)])
            return [scene.value.tableSizes.labels, scene.value.view().labels.names.count]
        }
        #expect(sizes[5] == sizes[3])
    }
}
