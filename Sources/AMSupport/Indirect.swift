/// Stores a large, rarely changed value on the heap. Copying the enclosing struct then retains one reference
/// instead of one for each string, array and closure in the value. This reduces contention between threads on
/// reference counts.
@propertyWrapper @usableFromInline
package struct Indirect<Value: Sendable>: Sendable {
    @usableFromInline final class Storage: Sendable {
        @usableFromInline let value: Value

        @inlinable init(_ value: consuming Value) { self.value = value }
    }

    @usableFromInline var storage: Storage

    @inlinable package init(wrappedValue: consuming Value) { storage = Storage(wrappedValue) }

    @inlinable package var wrappedValue: Value {
        // This is the only `_read` in the sources. If Swift 6.3 does not inline one, it may read a field of
        // eight or more scalars from the accessor's freed frame (swiftlang/swift#89836). This one is inlinable.
        _read { yield storage.value }
        set { storage = Storage(newValue) }
    }
}

extension Indirect: Equatable where Value: Equatable {
    @inlinable package static func == (a: Indirect, b: Indirect) -> Bool {
        a.storage === b.storage || a.storage.value == b.storage.value
    }
}

extension Indirect: Hashable where Value: Hashable {
    @inlinable package func hash(into hasher: inout Hasher) { hasher.combine(storage.value) }
}
