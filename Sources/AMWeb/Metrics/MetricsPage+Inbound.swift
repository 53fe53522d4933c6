extension MetricsPage {
    func addInboundWebhooks(_ page: inout Exposition) {
        let names = context.configuration.inboundWebhooks.keys.sorted()
        for (key, count) in facts.http.refusedBodies.counts(of: names) {
            page.add(
                MetricCatalogue.refusedBodies, count, ("webhook", key.webhook),
                ("reason", key.reason.rawValue))
        }
    }
}
