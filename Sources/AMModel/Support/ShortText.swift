/// A short string that is appended often. It is stored inline and always copied at its full capacity, which
/// needs no call and no branch.
@usableFromInline
package struct ShortText<Storage: SIMD<UInt8> & BitwiseCopyable & Sendable>: Sendable {
    @usableFromInline var bytes: Storage
    @usableFromInline let count: UInt

    /// - Precondition: The string fits into `capacity`.
    @inlinable
    package init(_ text: some Collection<UInt8> = EmptyCollection()) {
        precondition(text.count <= Self.capacity, "a text is too long to be stored inline")
        (bytes, count) = (Storage(), UInt(text.count))
        withUnsafeMutableBytes(of: &bytes) { $0.copyBytes(from: text) }
    }

    @inlinable
    package static var capacity: Int { Storage.scalarCount }

    @inlinable @inline(always)
    package func append(to out: inout ByteBuilder) { out.append(bytesOf: bytes, first: count) }
}
