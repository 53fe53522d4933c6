internal import AMTemplate

/// Omits alerts from the lists of one rendering, and records which alerts those lists received.
final class AlertFilter: ElementFilter {
    private let admitted: Set<ObjectIdentifier>
    private var received: Set<ObjectIdentifier> = []
    /// Whether any list lost an alert.
    private(set) var hasShortened: Bool = false

    /// - Parameter alerts: Elements of the `.Alerts` that is rendered. They are recognized in any list.
    init(admitting alerts: [TemplateValue]) { admitted = Set(alerts.compactMap(Self.identity)) }

    /// The number of distinct alerts in the lists. A template with `slice` or `break`, or one that lists only
    /// firing alerts, receives fewer than are admitted.
    var receivedCount: Int { received.count }

    func omits(_ element: TemplateValue) -> Bool {
        guard let alert = Self.identity(of: element) else { return false }
        return !admitted.contains(alert)
    }

    func didShortenLoop() { hasShortened = true }

    func didReceive(_ element: TemplateValue) {
        if let alert = Self.identity(of: element) { received.insert(alert) }
    }

    /// Nil if the element is not an alert.
    private static func identity(of element: TemplateValue) -> ObjectIdentifier? {
        guard case .object(let object) = element, object is TemplateAlert else { return nil }
        return ObjectIdentifier(object)
    }
}
