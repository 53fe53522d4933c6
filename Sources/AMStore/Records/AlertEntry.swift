import AMCore
import AMText

/// One change of one alert, as stored in an `AlertRecord`. It does not own its buffers: they point into the
/// record that is being read, or into the change that is being written.
struct AlertEntry {
    enum Kind: UInt64 {
        /// A complete alert. It replaces whatever alert had this slot (index in the engine's alert table).
        case whole
        case times
        /// New times, and a `DetailsPatch` that edits the annotations and the generator URL.
        case details
        case groups
        case drop

        var hasTimes: Bool { self == .whole || self == .times || self == .details }
        var hasGroups: Bool { self == .whole || self == .groups }
        var hasBytes: Bool { self == .whole || self == .details }
    }

    var kind: Kind
    var slot: UInt32
    var times = AlertTimes(startsAt: .zero, endsAt: .zero, updatedAt: .zero)
    /// The numbers of the alert's groups, each encoded as its difference from the previous one.
    var groups = UnsafeRawBufferPointer(start: nil, count: 0)
    /// The encoded `AlertBody` for the kind `whole`, or the patch for the kind `details`.
    var bytes = UnsafeRawBufferPointer(start: nil, count: 0)

    static func write(groups numbers: [UInt64], to row: inout RowWriter) {
        var last: UInt64 = 0
        for number in numbers {
            row.signed(Int64(bitPattern: number &- last))
            last = number
        }
    }

    /// The numbers of the groups in the rest of a row, or nil if it is damaged.
    static func groups(in row: inout RowReader) -> [UInt64]? {
        var numbers: [UInt64] = []
        var last: UInt64 = 0
        while row.hasMore {
            last &+= UInt64(bitPattern: row.signed())
            numbers.append(last)
        }
        return row.isWhole ? numbers : nil
    }

    /// Returns the offset in an encoded `AlertBody` at which the labels end and the annotations begin, or nil
    /// if the body is invalid. Bodies are validated when they are read from disk, and all later code relies
    /// on that.
    static func detailsOffset(ofBody bytes: UnsafeRawBufferPointer) -> Int? {
        var row = RowReader(bytes)
        guard isList(&row, allowsEmptyValues: false) else { return nil }
        let offset = row.position
        guard isList(&row, allowsEmptyValues: true) else { return nil }
        _ = row.piece()
        return row.isWhole ? offset : nil
    }

    /// Whether a list of names and values follows, sorted by name and without duplicates.
    private static func isList(_ row: inout RowReader, allowsEmptyValues: Bool) -> Bool {
        let count = row.count(ofSize: 2)
        var last = UnsafeRawBufferPointer(start: nil, count: 0)
        for index in 0..<count {
            let name = row.piece()
            let value = row.piece()
            if index > 0, !last.lexicographicallyPrecedes(name) { return false }
            if !allowsEmptyValues, value.isEmpty { return false }
            last = name
        }
        return true
    }
}
