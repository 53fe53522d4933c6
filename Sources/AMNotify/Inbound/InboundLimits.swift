internal import AMTemplate

/// Resource limits for one request to an inbound webhook. The HTTP server limits the body size.
enum InboundLimits {
    /// The maximum decompressed size of a gzip body, in bytes.
    static let unpackedBytes = 16 << 20
    /// The maximum number of JSON values, including the ones that `fromJson` parses.
    static let values = 2_000_000
    /// The maximum nesting depth of arrays and objects.
    static let depth = 500
    /// The maximum number of elements in `for_each`.
    static let alerts = 100_000
    /// The maximum total size of the resulting alerts, in bytes.
    static let alertBytes = 128 << 20
    /// The bytes that each label or annotation counts toward `alertBytes`, in addition to its name and value.
    static let pairOverhead = 32
    /// The limits for executing templates. `steps` limits the total work of all templates for one request,
    /// over all elements of `for_each`.
    static let rendering = RenderLimits(steps: 20_000_000, output: 16 << 20, depth: 1_000)
}
