import AMText

extension GoFormatPrinter {
    /// Prints a format with its values.
    mutating func directives(_ format: UnsafeBufferPointer<UInt8>, _ values: [TemplateValue]) {
        var reader = GoFormatReader(format: format, values: values)
        while hasCapacity(), reader.at < format.count {
            let literal = format[reader.at...].prefix { $0 != UInt8(ascii: "%") }
            out.append(contentsOf: UnsafeBufferPointer(rebasing: literal))
            reader.at += literal.count
            guard reader.at < format.count else { break }
            reader.at += 1
            directive(&reader)
        }
        if !reader.isReordered && reader.next < values.count && hasCapacity() {
            extra(values[reader.next...])
        }
    }

    /// Prints one directive; the reader is after its percent sign.
    private mutating func directive(_ reader: inout GoFormatReader) {
        flags = reader.flags()
        reader.readIndex()
        readWidth(&reader)
        readPrecision(&reader)
        if !reader.isAfterIndex { reader.readIndex() }
        guard let verb = reader.verb() else { return put("%!(NOVERB)") }
        if verb == "%" {
            // Width and precision are ignored here.
            return out.append(UInt8(ascii: "%"))
        }
        if !reader.isIndexValid { return printVerbError(verb, "(BADINDEX)") }
        guard reader.next < reader.values.count else { return printVerbError(verb, "(MISSING)") }
        if verb == "v" || verb == "w" {
            flags.isGoSyntax = flags.sharp
            flags.namesFields = flags.plus
            flags.sharp = false
            flags.plus = false
        }
        argument(reader.values[reader.next], verb)
        reader.next += 1
    }

    private mutating func readWidth(_ reader: inout GoFormatReader) {
        if reader.skip("*") {
            if let width = reader.number() {
                flags.width = Int(width.magnitude)
                if width < 0 {
                    flags.minus = true
                    flags.zero = false
                }
            } else {
                put("%!(BADWIDTH)")
            }
            reader.isAfterIndex = false
        } else {
            flags.width = reader.digits()
            // A width directly after an index, as in "%[3]2d", is an error.
            if reader.isAfterIndex && flags.width != nil { reader.isIndexValid = false }
        }
    }

    private mutating func readPrecision(_ reader: inout GoFormatReader) {
        // A point at the very end is read as the verb.
        guard reader.at + 1 < reader.format.count, reader.skip(".") else { return }
        // A precision directly after an index, as in "%[3].2d", is an error.
        if reader.isAfterIndex { reader.isIndexValid = false }
        reader.readIndex()
        if reader.skip("*") {
            // A negative precision counts as not set.
            if let precision = reader.number(), precision >= 0 {
                flags.precision = precision
            } else {
                put("%!(BADPREC)")
            }
            reader.isAfterIndex = false
        } else {
            flags.precision = reader.digits() ?? 0
        }
    }

    private mutating func printVerbError(_ verb: Unicode.Scalar, _ what: StaticString) {
        put("%!")
        GoUTF8.append(verb.value, to: &out)
        put(what)
    }

    /// Prints the values that no directive used.
    private mutating func extra(_ values: ArraySlice<TemplateValue>) {
        flags = GoFormatFlags()
        put("%!(EXTRA ")
        for (index, value) in values.enumerated() {
            if index > 0 { put(", ") }
            switch value {
            case .nothing, .null: put("<nil>")
            default:
                out.append(contentsOf: value.typeName.utf8)
                put("=")
                argument(value, "v")
            }
        }
        put(")")
    }
}
