import AMCore
import AMText
import Testing

/// What follows from a configuration for its routes and receivers.
struct RouteTableTests {
    /// The journals of released versions name the route of each group in this form.
    @Test func `the identity of a route has its key, receiver and group_by, and counts equal routes`() throws
    {
        var settings = Settings.simple(groupBy: .names(["b", "a"]))
        var child = settings.route
        (child.matchers, child.groupBy) = ([try Matcher(name: "x", op: .equal, value: "y")], .all)
        settings.route.children = [child, child, child]
        #expect(
            RouteTable(settings).entries.map(\.identity)
                == [#"{}|"team"|"a","b"|0"#] + (0..<3).map { #"{}/{x="y"}|"team"|...|\#($0)"# })
    }

    /// `team` stands for a ticket system, and `nobody` has no integrations.
    @Test func `only schedules and people that a route reaches can be paged`() {
        var settings = Settings.onCall()
        settings.route.children = ["rota", "backup", "nobody"].map { Route(receiver: $0) }
        settings.receiversWithUser = ["backup", "all", "nobody"]
        #expect(settings.pageTargets == ["backup", "one", "two", "rota"])
        #expect(settings.implicitRoutes.allSatisfy { $0.groupWait == .zero })
    }

    @Test func `an ordinary alert that names a target takes no implicit route`() {
        let table = RouteTable(.onCall(route: { $0.receiver = "rota" }))
        let receivers = [ManualPage.alertname, "A"].map { name in
            let labels: LabelSet = [
                "alertname": name, ManualPage.idLabel: "1", ManualPage.targetLabel: "one",
            ]
            return table.steps(for: labels).map { table.entries[$0.route].receiver.name }
        }
        #expect(receivers == [["one"], ["rota"]])
    }

    @Test func `a route with notify_acknowledged uses on-call`() {
        let tables = [false, true].map { isSet in
            RouteTable(.onCall(integration: { $0.notifyAcknowledged = isSet }))
        }
        #expect(tables.map { $0.entries[0].usesOnCall } == [false, true])
    }

    @Test func `integrations differ and sort by receiver, kind and index`() {
        let ids = [("a", "email", 0), ("a", "email", 1), ("a", "webhook", 0), ("b", "email", 0)].map {
            IntegrationID(receiver: $0.0, kind: $0.1, index: $0.2)
        }
        for (a, b) in zip(ids, ids.dropFirst()) { #expect(a != b && a < b && !(b < a)) }
    }
}
