package import AMText

/// A running 64-bit hash by which readers notice that something has changed. It is never stored.
@usableFromInline
package struct ContentDigest: Sendable, Equatable {
    @usableFromInline package var value: UInt64 = 0

    @inlinable
    package init() {}

    @inlinable
    package mutating func add(_ number: some BinaryInteger) {
        let product = ((value &+ 1) ^ UInt64(truncatingIfNeeded: number)) &* 0x9E37_79B9_7F4A_7C15
        value = product ^ product >> 29
    }

    package mutating func add(bytes: UnsafeRawBufferPointer) { add(AlertHash.hash(bytes)) }

    package mutating func add(_ text: String) {
        var text = text
        text.withUTF8 { add(bytes: UnsafeRawBufferPointer($0)) }
    }

    package mutating func add(_ texts: [String]) {
        add(texts.count)
        for text in texts { add(text) }
    }

    package mutating func add(_ time: Timestamp) {
        add(time.seconds)
        add(time.nanoseconds)
    }
}
