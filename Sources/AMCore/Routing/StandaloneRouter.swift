/// The engine's router for commands that run no engine, so that amtool gives the same results as the server.
/// It never releases the labels that it was asked about.
package final class StandaloneRouter {
    private let routes: RouteTable
    private var labels: LabelTable
    private var router: Router
    private var probe = LabelProbe()

    package init(_ settings: Settings) {
        let routes = RouteTable(settings)
        var labels = LabelTable(minUnusedBeforeReuse: .max)
        router = Router(routes, labels: &labels)
        self.routes = routes
        self.labels = labels
    }

    /// The routes whose groups an alert with these labels joins, in the order of the tree.
    package func match(_ set: LabelSet) -> [RouteTable.Entry] {
        positions(matching: set).map { routes.entries[$0] }
    }

    /// The same routes, as positions in the `RouteTable` of the settings.
    func positions(matching set: LabelSet) -> [Int] {
        // The server drops a label such as `team=""` from a posted alert, and the router relies on that.
        probe.load(labels.retain(LabelSet(set.labels.filter { !$0.value.isEmpty })))
        return router.match(probe, labels)
    }
}
