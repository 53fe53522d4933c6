/// The buckets of a native histogram. Each power of two is divided into buckets that grow by the same factor,
/// and only buckets with observations are stored.
/// Source: Prometheus' specification of native histograms; 1.1 is the growth factor in Alertmanager.
package struct NativeBuckets: Sendable, Equatable {
    package struct Bucket: Sendable, Equatable {
        /// The bucket contains what is above `2^((index − 1) / 2^schema)`, and at most `2^(index / 2^schema)`.
        package var index: Int
        package var count: UInt64
    }

    /// The maximum number of buckets. If there are more, neighbours are merged.
    package static let maximumCount = 100
    /// Values up to this count as zero.
    package static let zeroThreshold = 0x1p-128
    private static let finestSchema = 3
    /// The lower ends of the buckets between 1 and 2: the powers of the eighth root of 2.
    private static let steps: [Double] = [
        1, 1.0905077326652577, 1.189207115002721, 1.2968395546510096, 1.414213562373095, 1.5422108254079407,
        1.6817928305074288, 1.8340080864093424,
    ]

    /// A power of two has `2^schema` buckets. The schema decreases when buckets are merged.
    package private(set) var schema = finestSchema
    /// The number of observations up to `zeroThreshold`. There are no negative buckets, because only
    /// durations are observed.
    package private(set) var zeroCount: UInt64 = 0
    /// Sorted by index, ascending.
    package private(set) var buckets: [Bucket] = []

    package init() {}

    package mutating func observe(_ value: Double) {
        guard value > Self.zeroThreshold else {
            zeroCount += 1
            return
        }
        let finite = min(value, .greatestFiniteMagnitude)
        let significand = finite.significand
        let index = 8 * Int(finite.exponent) + Self.steps.count { $0 < significand }
        add(Bucket(index: Self.widened(index, by: Self.finestSchema - schema), count: 1))
        limit()
    }

    /// Adds the observations of another histogram.
    package mutating func add(_ other: NativeBuckets) {
        zeroCount += other.zeroCount
        if other.schema < schema { widen(to: other.schema) }
        for var bucket in other.buckets {
            bucket.index = Self.widened(bucket.index, by: other.schema - schema)
            add(bucket)
        }
        limit()
    }

    private mutating func add(_ bucket: Bucket) {
        // The list is short, so a linear search is fast enough.
        let index = buckets.lastIndex { $0.index <= bucket.index }
        if let index, buckets[index].index == bucket.index {
            buckets[index].count += bucket.count
        } else {
            buckets.insert(bucket, at: index.map { $0 + 1 } ?? 0)
        }
    }

    private mutating func limit() {
        while buckets.count > Self.maximumCount { widen(to: schema - 1) }
    }

    private mutating func widen(to coarser: Int) {
        let old = buckets
        buckets = []
        for var bucket in old {
            bucket.index = Self.widened(bucket.index, by: schema - coarser)
            add(bucket)
        }
        schema = coarser
    }

    /// The index of the bucket that contains this one in a schema that is coarser by `steps`.
    private static func widened(_ index: Int, by steps: Int) -> Int {
        (index + (1 << steps) - 1) >> steps
    }
}
