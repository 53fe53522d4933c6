/// Fields of a record that this version does not know. They are written back with the record, because newer
/// nodes rely on older ones forwarding them.
/// They are kept as whole protobuf fields with their tags, in the order received.
package struct UnknownFields: Sendable, Hashable {
    /// Fields of the inner message (Silence, Entry), deprecated ones included.
    package var inner: [UInt8] = []
    /// Fields of the outer message (MeshSilence, MeshEntry).
    package var outer: [UInt8] = []
    /// A silence's matchers as received: the raw bytes of the legacy matcher list and of the matcher sets.
    /// Empty unless decoding them into `WireMatcher` would lose information, such as an unknown operator.
    package var matchers: [UInt8] = []

    package init() {}
}
