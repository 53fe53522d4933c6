internal import AMCore

extension MetricCatalogue {
    /// By `outcome`: `same`, or the [kind of a difference](trial.md#read-the-result).
    static let shadowNotifications = counter(
        "amserver_shadow_notifications_total", "Notifications that a shadow has compared.")
}

extension MetricsPage {
    func addShadow(_ page: inout Exposition) {
        guard let result = view.shadow?.result else { return }
        page.add(MetricCatalogue.shadowNotifications, UInt64(result.same), ("outcome", "same"))
        for kind in ShadowDifference.Kind.allCases {
            let count = UInt64(result.counts[kind] ?? 0)
            page.add(MetricCatalogue.shadowNotifications, count, ("outcome", kind.rawValue))
        }
    }
}
