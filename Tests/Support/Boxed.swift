/// Stores a large value on the heap, and keeps its value semantics.
///
/// Unoptimised code copies a whole struct to read one of its properties, as in `nodes[0].isUp`. If that struct
/// contains an engine, each copy retains hundreds of references.
@propertyWrapper package struct Boxed<Value> {
    /// Has one element. An array provides copy-on-write.
    private var storage: [Value]

    package init(wrappedValue: Value) { storage = [wrappedValue] }

    package var wrappedValue: Value {
        _read { yield storage[0] }
        _modify { yield &storage[0] }
    }
}
