internal import AMCore

extension MetricCatalogue {
    static let dialsAttempted = counter(
        "net_conntrack_dialer_conn_attempted_total", "Connections to receivers that were attempted.")
    static let dialsEstablished = counter(
        "net_conntrack_dialer_conn_established_total", "Connections to receivers that were established.")
    static let dialsClosed = counter(
        "net_conntrack_dialer_conn_closed_total", "Established connections to receivers that were closed.")
    static let dialsFailed = counter(
        "net_conntrack_dialer_conn_failed_total", "Connections to receivers that failed.")
}

extension MetricsPage {
    /// Source: mwitkow/go-conntrack dialer_reporter.go.
    private static let reasons = ["refused", "resolution", "timeout", "unknown"]

    /// Adds the connection counters of each kind of integration in use. As in Alertmanager, email has none.
    func addConnections(_ page: inout Exposition) {
        let dials = facts.server.dials
        let used = usedReceivers.flatMap { $0.integrations.map(\.kind) }
        for kind in Set(used + dials.keys).sorted() where kind != "email" {
            let counts = dials[kind] ?? DialSnapshot()
            page.add(MetricCatalogue.dialsAttempted, counts.attempted, ("dialer_name", kind))
            page.add(MetricCatalogue.dialsEstablished, counts.established, ("dialer_name", kind))
            page.add(MetricCatalogue.dialsClosed, counts.closed, ("dialer_name", kind))
            for reason in Self.reasons {
                page.add(
                    MetricCatalogue.dialsFailed, counts.failed[reason] ?? 0, ("dialer_name", kind),
                    ("reason", reason))
            }
        }
    }
}
