extension MetricsPage {
    func addInboundWebhooks(_ page: inout Exposition) {
        let names = context.configuration.inboundWebhooks.keys.sorted()
        for (key, count) in facts.http.rejectedBodies.counts(of: names) {
            page.add(
                MetricCatalogue.rejectedBodies, count, ("webhook", key.webhook),
                ("reason", key.reason.rawValue))
        }
    }
}
