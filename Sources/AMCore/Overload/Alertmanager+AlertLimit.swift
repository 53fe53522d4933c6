internal import AMText

extension Alertmanager {
    /// Reports refusals. While they go on, resolved alerts do not keep their room until the next collection.
    mutating func reviewAlertLimit() {
        for line in alertLimit.review(at: now.steady) { log(line) }
        if alertLimit.isReached { _ = collectSlice() }
    }
}
