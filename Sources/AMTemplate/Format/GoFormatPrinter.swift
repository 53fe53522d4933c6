import AMText

/// Formats template values like Go's package `fmt`.
/// Source: Go fmt/print.go.
struct GoFormatPrinter {
    var out: [UInt8]
    /// The maximum size of the output, in bytes.
    let limit: Int
    /// Whether the output passed the limit and printing has stopped.
    private(set) var hasExceededLimit = false
    /// The flags of the directive that is being printed.
    var flags = GoFormatFlags()
    /// The value to show in a bad-verb error such as `%!d(string=abc)`.
    private var currentValue: TemplateValue = .nothing
    /// Whether an error is being printed, in which values do not use their own `String` method.
    private var isPrintingError = false

    /// The maximum depth of nested values, because each level uses the thread's stack. Deeper values print as
    /// `...`.
    private static let maximumDepth = 1000
    /// A fixed fake address that is printed for every pointer, so that the output is the same in every run.
    private static let address: UInt64 = 0xC0_0001_2120

    init(out: [UInt8], limit: Int) {
        self.out = out
        self.limit = limit
    }

    /// Whether the given number of bytes still fits; if not, printing stops.
    mutating func hasCapacity(for bytes: Int = 0) -> Bool {
        if hasExceededLimit { return false }
        if bytes <= limit - out.count { return true }
        hasExceededLimit = true
        // Makes the output longer than the limit, so that the caller sees that it is incomplete.
        out.append(contentsOf: repeatElement(UInt8(ascii: " "), count: max(limit - out.count, 0) + 1))
        return false
    }

    mutating func put(_ text: StaticString) {
        text.withUTF8Buffer { out.append(contentsOf: $0) }
    }

    /// Prints one argument of a call.
    mutating func argument(_ value: TemplateValue, _ verb: Unicode.Scalar) {
        currentValue = value
        switch value {
        case .nothing, .null:
            if verb == "T" || verb == "v" { padded("<nil>") } else { printVerbError(verb) }
            return
        default: break
        }
        switch verb {
        case "T": text(TemplateText(value.typeName), "s")
        case "p": pointer(to: value, verb)
        default:
            if !printWithStringMethod(value, verb) { self.value(value, verb, depth: 0) }
        }
    }

    /// Prints a value with its `String` or `GoString` method, if it has one and the verb uses it.
    /// - Returns: Whether it did.
    private mutating func printWithStringMethod(_ value: TemplateValue, _ verb: Unicode.Scalar) -> Bool {
        if isPrintingError { return false }
        if verb == "w" {
            printVerbError(verb)
            return true
        }
        guard let traits = value.type?.traits else { return false }
        if flags.isGoSyntax {
            guard let own = traits.goText else { return false }
            string(own(value))
            return true
        }
        guard let own = traits.text else { return false }
        switch verb {
        case "v", "s", "x", "X", "q":
            text(own(value), verb)
            return true
        default: return false
        }
    }

    /// Prints a value by its type, without its own methods.
    mutating func value(_ value: TemplateValue, _ verb: Unicode.Scalar, depth: Int) {
        guard hasCapacity() else { return }
        if depth > Self.maximumDepth { return put("...") }
        switch value {
        case .null: flags.isGoSyntax ? put("interface {}(nil)") : put("<nil>")
        case .nothing: pointer(to: value, verb)
        case .bool(let flag): bool(flag, verb)
        case .int(let number, _):
            integer(UInt64(bitPattern: number), isSigned: true, verb)
        case .uint(let number, _): integer(number, isSigned: false, verb)
        case .float(let number): float(number, verb)
        case .complex(let real, let imaginary): complex(real, imaginary, verb)
        case .string(let text, _): self.text(text, verb)
        case .list(let list): self.list(list, verb, depth: depth)
        case .map(let map): self.map(map, verb, depth: depth)
        case .object(let object):
            if object is GoLocation { return pointer(to: value, verb) }
            structure(object, verb, depth: depth)
        case .pointer(let object):
            if depth > 0 { return pointer(to: value, verb) }
            out.append(UInt8(ascii: "&"))
            member(.object(object), verb, depth: 1)
        }
    }

    /// Prints an element, key or field of another value.
    private mutating func member(_ value: TemplateValue, _ verb: Unicode.Scalar, depth: Int) {
        currentValue = value
        if case .null = value { return self.value(value, verb, depth: depth) }
        if !printWithStringMethod(value, verb) { self.value(value, verb, depth: depth) }
    }

    private mutating func list(_ list: TemplateList, _ verb: Unicode.Scalar, depth: Int) {
        if isBytes(list), bytes(list, verb, depth: depth) { return }
        if flags.isGoSyntax {
            out.append(contentsOf: list.type.name.utf8)
            if list.isNil { return put("(nil)") }
        }
        put(flags.isGoSyntax ? "{" : "[")
        for (index, element) in list.elements.enumerated() {
            if index > 0 { separate() }
            member(element, verb, depth: depth + 1)
        }
        put(flags.isGoSyntax ? "}" : "]")
    }

    private mutating func map(_ map: TemplateMap, _ verb: Unicode.Scalar, depth: Int) {
        if flags.isGoSyntax {
            out.append(contentsOf: map.type.name.utf8)
            if map.isNil { return put("(nil)") }
            put("{")
        } else {
            put("map[")
        }
        for (index, entry) in map.entries.enumerated() {
            if index > 0 { separate() }
            member(.text(entry.key), verb, depth: depth + 1)
            out.append(UInt8(ascii: ":"))
            member(entry.value, verb, depth: depth + 1)
        }
        put(flags.isGoSyntax ? "}" : "]")
    }

    private mutating func structure(_ object: any TemplateObject, _ verb: Unicode.Scalar, depth: Int) {
        let type = object.type
        if flags.isGoSyntax { out.append(contentsOf: type.name.utf8) }
        put("{")
        for (index, field) in type.fields.enumerated() {
            let member = object.field(index)
            if field.isOmitted(member) { continue }
            if index > 0 { separate() }
            if flags.isGoSyntax || flags.namesFields {
                out.append(contentsOf: field.name.utf8)
                out.append(UInt8(ascii: ":"))
            }
            if field.isExported {
                self.member(member, verb, depth: depth + 1)
            } else {
                // Go cannot call the methods of unexported fields.
                currentValue = member
                value(member, verb, depth: depth + 1)
            }
        }
        put("}")
    }

    /// Prints the separator between elements.
    private mutating func separate() {
        flags.isGoSyntax ? put(", ") : put(" ")
    }

    private func isBytes(_ list: TemplateList) -> Bool {
        list.type.element.map { $0 == .uint8 } ?? false
    }

    /// Prints a list of bytes if the verb treats it differently from other lists.
    /// - Returns: Whether it did.
    private mutating func bytes(_ list: TemplateList, _ verb: Unicode.Scalar, depth: Int) -> Bool {
        switch verb {
        case "s", "q", "x", "X":
            var bytes: [UInt8] = []
            for case .uint(let byte, _) in list.elements { bytes.append(UInt8(truncatingIfNeeded: byte)) }
            text(TemplateText(bytes), verb)
            return true
        case "v" where flags.isGoSyntax && depth == 0 && !list.type.isDefined:
            // Go prints the type as `[]byte` here, and not as `[]uint8`.
            put("[]byte")
            if list.isNil {
                put("(nil)")
                return true
            }
            put("{")
            for (index, element) in list.elements.enumerated() {
                if index > 0 { separate() }
                value(element, verb, depth: depth + 1)
            }
            put("}")
            return true
        default: return false
        }
    }

    /// Prints the address of a value that is a pointer or reference in Go.
    private mutating func pointer(to value: TemplateValue, _ verb: Unicode.Scalar) {
        let address: UInt64
        switch value {
        case .pointer: address = Self.address
        case .object(let object as GoLocation): address = object.isUTC ? 0 : Self.address
        case .nothing: address = 0
        case .list(let list): address = list.isNil ? 0 : Self.address
        case .map(let map): address = map.isNil ? 0 : Self.address
        default: return printVerbError(verb)
        }
        switch verb {
        case "v" where flags.isGoSyntax:
            put("(")
            out.append(contentsOf: value.typeName.utf8)
            put(")(")
            if address == 0 { put("nil") } else { hexadecimal(address, hasPrefix: true) }
            put(")")
        case "v":
            if address == 0 { padded("<nil>") } else { hexadecimal(address, hasPrefix: !flags.sharp) }
        case "p": hexadecimal(address, hasPrefix: !flags.sharp)
        case "b", "o", "d", "x", "X": integer(address, isSigned: false, verb)
        default: printVerbError(verb)
        }
    }

    /// Prints that the verb does not fit the value: `%!d(string=abc)`.
    mutating func printVerbError(_ verb: Unicode.Scalar) {
        isPrintingError = true
        put("%!")
        GoUTF8.append(verb.value, to: &out)
        put("(")
        switch currentValue {
        case .nothing, .null: put("<nil>")
        default:
            out.append(contentsOf: currentValue.typeName.utf8)
            put("=")
            argument(currentValue, "v")
        }
        put(")")
        isPrintingError = false
    }
}
