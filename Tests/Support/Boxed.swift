/// Stores a large value on the heap, and keeps its value semantics.
///
/// Unoptimised code copies a whole struct to read one of its properties, as in `nodes[0].isUp`. If that struct
/// contains an engine, each copy retains hundreds of references.
@propertyWrapper package struct Boxed<Value> {
    /// Unlike the element of an array, its value can be read without a copy.
    private final class Storage {
        var value: Value

        init(_ value: Value) { self.value = value }
    }

    private var storage: Storage

    package init(wrappedValue: Value) { storage = Storage(wrappedValue) }

    package var wrappedValue: Value {
        _read { yield storage.value }
        _modify {
            if !isKnownUniquelyReferenced(&storage) { storage = Storage(storage.value) }
            yield &storage.value
        }
    }
}
