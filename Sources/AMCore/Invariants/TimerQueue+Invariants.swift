internal import AMText

extension TimerQueue {
    /// Searches the whole queue, so it is only meant for checks.
    /// - Parameter time: When the timer must be due, or nil for any time.
    func contains(_ item: Item, at time: SteadyTime? = nil) -> Bool {
        items.heap.contains { (time == nil || $0.at == time) && $0.element == item }
    }
}
