/// A classic histogram of Prometheus, and optionally a native one, too.
package struct Histogram: Sendable, Equatable {
    /// Upper bounds, ascending, without +Inf.
    package let bounds: [Double]
    /// Observations per bucket, not cumulative; the last one is +Inf. One more than `bounds`.
    package private(set) var counts: [UInt64]
    package private(set) var sum = 0.0
    /// The same observations in the buckets of a native histogram, or nil if the histogram is only a classic
    /// one.
    package private(set) var native: NativeBuckets?

    package init(bounds: [Double], isNative: Bool = false) {
        self.bounds = bounds
        counts = Array(repeating: 0, count: bounds.count + 1)
        native = isNative ? NativeBuckets() : nil
    }

    /// Prometheus' default buckets.
    package static let defaultBounds: [Double] = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10]

    package var count: UInt64 { counts.reduce(0, +) }

    package mutating func observe(_ value: Double) {
        sum += value
        counts[bounds.firstIndex { value <= $0 } ?? bounds.count] += 1
        native?.observe(value)
    }

    /// Adds the observations of a histogram with the same bounds.
    package mutating func add(_ other: Histogram) {
        precondition(bounds == other.bounds, "only histograms with the same bounds can be added")
        for i in counts.indices { counts[i] += other.counts[i] }
        sum += other.sum
        if let buckets = other.native { native?.add(buckets) }
    }
}

/// A sum of observations and their number: Prometheus' summary without quantiles.
package struct Tally: Sendable, Equatable {
    package private(set) var sum = 0.0
    package private(set) var count: UInt64 = 0
    package init() {}
    package mutating func observe(_ value: Double) {
        sum += value
        count += 1
    }
}
