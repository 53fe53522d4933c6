/// Keeps a large value that seldom changes in an allocation of its own. A copy of its owner then counts one
/// reference instead of one for each text, list and closure of the value, for which threads would contend.
@propertyWrapper @usableFromInline
package struct Indirect<Value: Sendable>: Sendable {
    @usableFromInline final class Storage: Sendable {
        @usableFromInline let value: Value

        @inlinable init(_ value: consuming Value) { self.value = value }
    }

    @usableFromInline var storage: Storage

    @inlinable package init(wrappedValue: consuming Value) { storage = Storage(wrappedValue) }

    @inlinable package var wrappedValue: Value {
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
