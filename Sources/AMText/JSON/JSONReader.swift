/// Reads one JSON text (RFC 8259) from start to end, in the caller's buffer. Only decoded strings allocate
/// memory.
///
/// The caller asks for the value that it expects next; `kind()` returns what is there. Error messages are the
/// same as in Go's encoding/json.
package struct JSONReader {
    /// The type of a value. The raw values are the names used in Go's errors.
    package enum Kind: String, Sendable { case null, bool, number, string, array, object }

    /// An undecoded string: the bytes between the quotes.
    package struct Slice: Sendable {
        /// The position of the content in the buffer.
        package let range: Range<Int>
        /// Whether the content needs no decoding: it is ASCII without escapes.
        package let isPlain: Bool
    }

    package let bytes: UnsafeBufferPointer<UInt8>
    package internal(set) var position = 0
    private var depth = 0
    private let maximumDepth: Int

    /// Creates a reader at the start of a buffer that must outlive it.
    /// Arrays and objects may be nested `maximumDepth` deep.
    package init(_ bytes: UnsafeBufferPointer<UInt8>, maximumDepth: Int = 1000) {
        self.bytes = bytes
        self.maximumDepth = maximumDepth
    }

    /// The next byte that is not whitespace, without consuming it; nil at the end.
    @inline(always)
    private mutating func peek() -> UInt8? {
        while position < bytes.count {
            let byte = bytes[position]
            if byte > 0x20 { return byte }
            guard byte == 0x20 || byte == 0x0A || byte == 0x0D || byte == 0x09 else { return byte }
            position += 1
        }
        return nil
    }

    @inline(always)
    private mutating func need() throws(JSONError) -> UInt8 {
        guard let byte = peek() else { throw .end(at: bytes.count) }
        return byte
    }

    /// The type of the next value. Consumes only whitespace.
    /// - Throws: `JSONError` if no value begins here.
    package mutating func kind() throws(JSONError) -> Kind {
        let byte = try need()
        switch byte {
        case UInt8(ascii: "\""): return .string
        case UInt8(ascii: "{"): return .object
        case UInt8(ascii: "["): return .array
        case UInt8(ascii: "t"), UInt8(ascii: "f"): return .bool
        case UInt8(ascii: "n"): return .null
        case UInt8(ascii: "-"), UInt8(ascii: "0")...UInt8(ascii: "9"): return .number
        default: throw .character(bytes, at: position, "looking for beginning of value")
        }
    }

    /// Whether only whitespace is left.
    package mutating func isAtEnd() -> Bool { peek() == nil }

    /// Throws unless only whitespace is left.
    package mutating func end() throws(JSONError) {
        if peek() != nil { throw .character(bytes, at: position, "after top-level value") }
    }
}

// Arrays and objects.
extension JSONReader {
    /// Consumes the `{` or `[` that `kind()` reported.
    package mutating func enter() throws(JSONError) {
        position += 1
        depth += 1
        if depth > maximumDepth { throw JSONError(text: "exceeded max depth", offset: position) }
    }

    /// Consumes the key of the next member and its colon; nil after the closing brace.
    package mutating func key(first: Bool) throws(JSONError) -> Slice? {
        var byte = try need()
        if byte == UInt8(ascii: "}") {
            position += 1
            depth -= 1
            return nil
        }
        if !first {
            guard byte == UInt8(ascii: ",") else {
                throw .character(bytes, at: position, "after object key:value pair")
            }
            position += 1
            byte = try need()
        }
        guard byte == UInt8(ascii: "\"") else {
            throw .character(bytes, at: position, "looking for beginning of object key string")
        }
        let key = try string()
        let colon = try need()
        guard colon == UInt8(ascii: ":") else { throw .character(bytes, at: position, "after object key") }
        position += 1
        return key
    }

    /// Moves to the next element of an array.
    /// - Returns: `false` after the closing bracket.
    package mutating func element(first: Bool) throws(JSONError) -> Bool {
        let byte = try need()
        if byte == UInt8(ascii: "]") {
            position += 1
            depth -= 1
            return false
        }
        if first { return true }
        guard byte == UInt8(ascii: ",") else { throw .character(bytes, at: position, "after array element") }
        position += 1
        return true
    }

    /// Skips one value of any type and checks its syntax.
    package mutating func skip() throws(JSONError) {
        switch try kind() {
        case .null: try null()
        case .bool: _ = try bool()
        case .number: _ = try number()
        case .string: _ = try string()
        case .array:
            try enter()
            var first = true
            while try element(first: first) {
                try skip()
                first = false
            }
        case .object:
            try enter()
            var first = true
            while try key(first: first) != nil {
                try skip()
                first = false
            }
        }
    }
}

// Literals and numbers.
extension JSONReader {
    package mutating func null() throws(JSONError) { try word("null") }

    package mutating func bool() throws(JSONError) -> Bool {
        let isTrue = bytes[position] == UInt8(ascii: "t")
        try word(isTrue ? "true" : "false")
        return isTrue
    }

    private mutating func word(_ word: StaticString) throws(JSONError) {
        for i in 0..<word.utf8CodeUnitCount {
            guard position < bytes.count else { throw .end(at: bytes.count) }
            let expected = word.utf8Start[i]
            guard bytes[position] == expected else {
                let context = "in literal \(word) (expecting '\(Unicode.Scalar(expected))')"
                throw .character(bytes, at: position, context)
            }
            position += 1
        }
    }

    /// Consumes a number and returns its range in the buffer.
    package mutating func number() throws(JSONError) -> Range<Int> {
        let start = position
        if bytes[position] == UInt8(ascii: "-") { position += 1 }
        if position < bytes.count && bytes[position] == UInt8(ascii: "0") {
            position += 1
        } else {
            try digits()
        }
        if position < bytes.count && bytes[position] == UInt8(ascii: ".") {
            position += 1
            try digits()
        }
        if position < bytes.count && bytes[position] | 0x20 == UInt8(ascii: "e") {
            position += 1
            if position < bytes.count
                && (bytes[position] == UInt8(ascii: "+") || bytes[position] == UInt8(ascii: "-"))
            {
                position += 1
            }
            try digits()
        }
        return start..<position
    }

    private mutating func digits() throws(JSONError) {
        guard position < bytes.count else { throw .end(at: bytes.count) }
        let byte = bytes[position]
        guard byte &- UInt8(ascii: "0") < 10 else {
            throw .character(bytes, at: position, "in numeric literal")
        }
        position += 1
        while position < bytes.count && bytes[position] &- UInt8(ascii: "0") < 10 { position += 1 }
    }
}
