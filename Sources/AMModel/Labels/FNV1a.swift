/// A running 64-bit FNV-1a hash over bytes, from which fingerprints are made.
/// Source: Fowler, Noll and Vo's hash; Go's hash/fnv.
@usableFromInline
package struct FNV1a: Sendable {
    /// The hash of all bytes so far.
    @usableFromInline package var value: UInt64

    @inlinable
    package init() { value = 14_695_981_039_346_656_037 }

    @inlinable
    package mutating func feed(_ byte: UInt8) {
        value = (value ^ UInt64(byte)) &* 1_099_511_628_211
    }

    @inlinable
    package mutating func feed(_ bytes: UnsafeRawBufferPointer) {
        var hash = value
        // A `for` loop would call generic code for each byte in a debug build, which slows the tests.
        var next = 0
        while next < bytes.count {
            hash = (hash ^ UInt64(bytes[next])) &* 1_099_511_628_211
            next &+= 1
        }
        value = hash
    }

    @inlinable
    package mutating func feed(_ text: String) {
        var hash = value
        for byte in text.utf8 { hash = (hash ^ UInt64(byte)) &* 1_099_511_628_211 }
        value = hash
    }

    /// Feeds one label: name, 0xFF, value, 0xFF. The labels of a set are fed in name order.
    @inlinable
    package mutating func feed(name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer) {
        feed(name)
        feed(0xFF)
        feed(value)
        feed(0xFF)
    }
}
