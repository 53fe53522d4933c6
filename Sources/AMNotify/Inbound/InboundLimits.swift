internal import AMTemplate

/// What one body of an inbound webhook may cost. The HTTP server limits its size.
enum InboundLimits {
    /// What a body in gzip unpacks to. Unit: bytes.
    static let unpackedBytes = 16 << 20
    /// Its fields and elements, with those that `fromJson` reads.
    static let values = 2_000_000
    /// Its nested lists and objects.
    static let depth = 500
    /// The elements of `for_each`.
    static let alerts = 100_000
    /// All its alerts together. Unit: bytes.
    static let alertBytes = 128 << 20
    /// What a label or an annotation counts beside its name and value. Unit: bytes.
    static let pairOverhead = 32
    /// The steps are those of all templates for all elements.
    static let rendering = RenderLimits(steps: 20_000_000, output: 16 << 20, depth: 1_000)
}
