/// The labels of one alert laid out by name number, so that a matcher finds its label in one step.
struct LabelProbe {
    /// Indexed by name number. An entry is valid only if it has the current `stamp`, so `load` need not clear
    /// the array.
    private var labels: ContiguousArray<(label: LabelID, stamp: UInt32)> = []
    private var stamp: UInt32 = 0
    /// The labels that were loaded last.
    private(set) var run: LabelRun = []

    /// Loads the labels of an alert in place of the previous ones.
    mutating func load(_ run: LabelRun) {
        self.run = run
        if stamp == .max { (labels, stamp) = ([], 0) }
        stamp += 1
        var bound = 0
        run.forEachElement { bound = max(bound, Int($0 >> 32) + 1) }
        if bound > labels.count { labels += repeatElement((label: 0, stamp: 0), count: bound - labels.count) }
        labels.withUnsafeMutableBufferPointer { [stamp] labels in
            run.forEachElement { labels[Int($0 >> 32)] = (LabelID(truncatingIfNeeded: $0), stamp) }
        }
    }

    /// The label of a name, if the alert has it.
    @inline(always)
    subscript(_ name: UInt32) -> LabelID? {
        let index = Int(name)
        return index < labels.count && labels[index].stamp == stamp ? labels[index].label : nil
    }
}
