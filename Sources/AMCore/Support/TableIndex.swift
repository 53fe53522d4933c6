// Alerts, groups and silences each have an index type of their own, so that none can be passed for another.

/// The index of an alert in `AlertTable`, and its key in the journal. It may be reused for a later alert.
@usableFromInline
package struct AlertSlot: CompactIndex {
    @usableFromInline package let rawValue: UInt32

    @inlinable package init(rawValue: UInt32) { self.rawValue = rawValue }
}

/// The index of a group in `GroupTable`. It may be reused for a later group, unlike `Group.number`.
@usableFromInline
package struct GroupIndex: CompactIndex {
    @usableFromInline package let rawValue: UInt32

    @inlinable package init(rawValue: UInt32) { self.rawValue = rawValue }
}

/// The index of a silence in `SilenceTable`, in the order of arrival. It can change when expired silences are
/// deleted.
@usableFromInline
package struct SilenceNumber: CompactIndex {
    @usableFromInline package let rawValue: UInt32

    @inlinable package init(rawValue: UInt32) { self.rawValue = rawValue }
}

/// What a table is subscripted by.
@usableFromInline
package protocol TableIndex: Sendable, Strideable where Stride == Int {
    init(ordinal: Int)
    /// How many indices come before this one.
    var ordinal: Int { get }
}

extension TableIndex {
    @inlinable package static var lowest: Self { Self(ordinal: 0) }
}

extension Int: TableIndex {
    @inlinable package init(ordinal: Int) { self = ordinal }
    @inlinable package var ordinal: Int { self }
}

/// An index of four bytes. Only codecs and containers use its raw value.
@usableFromInline
package protocol CompactIndex: TableIndex, Hashable, BitwiseCopyable, CustomStringConvertible {
    init(rawValue: UInt32)
    var rawValue: UInt32 { get }
}

extension CompactIndex {
    /// Marks an empty position in a container, where an optional would need a fifth byte.
    @inlinable static var vacant: Self { Self(rawValue: .max) }

    @inlinable package init(ordinal: Int) { self.init(rawValue: UInt32(ordinal)) }
    @inlinable package var ordinal: Int { Int(rawValue) }
    @inlinable package var description: String { rawValue.description }

    @inlinable package static func == (a: Self, b: Self) -> Bool { a.rawValue == b.rawValue }
    @inlinable package static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
    @inlinable package func hash(into hasher: inout Hasher) { hasher.combine(rawValue) }
    @inlinable package func advanced(by count: Int) -> Self { Self(ordinal: ordinal + count) }
    @inlinable package func distance(to other: Self) -> Int { other.ordinal - ordinal }
}
