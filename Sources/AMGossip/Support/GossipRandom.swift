/// The random generator for one call of `Membership.handle`: SplitMix64, seeded from the caller's generator,
/// so that each call consumes exactly one of the caller's numbers.
/// Source: Steele, Lea, Flood, "Fast splittable pseudorandom number generators".
struct GossipRandom: RandomNumberGenerator {
    private var state: UInt64

    init(seed: UInt64) { state = seed }

    mutating func next() -> UInt64 {
        state &+= 0x9E37_79B9_7F4A_7C15
        var z = state
        z = (z ^ (z >> 30)) &* 0xBF58_476D_1CE4_E5B9
        z = (z ^ (z >> 27)) &* 0x94D0_49BB_1331_11EB
        return z ^ (z >> 31)
    }

    /// Returns a random duration below `span`.
    mutating func below(_ span: Nanoseconds) -> Nanoseconds {
        Nanoseconds(span.count <= 0 ? 0 : Int64.random(in: 0..<span.count, using: &self))
    }
}
