internal import AMCore
internal import AMText

/// Helpers that write JSON fragments.
enum JSONText {
    /// Appends a list of strings.
    static func append(list: [String], to out: inout [UInt8]) {
        out.append(UInt8(ascii: "["))
        for (i, text) in list.enumerated() {
            if i > 0 { out.append(UInt8(ascii: ",")) }
            JSONWriter.string(text, to: &out)
        }
        out.append(UInt8(ascii: "]"))
    }

    /// Appends a label set as an object.
    static func append(_ set: LabelSet, to out: inout [UInt8]) {
        out.append(UInt8(ascii: "{"))
        for (i, label) in set.labels.enumerated() {
            if i > 0 { out.append(UInt8(ascii: ",")) }
            JSONWriter.string(label.name, to: &out)
            out.append(UInt8(ascii: ":"))
            JSONWriter.string(label.value, to: &out)
        }
        out.append(UInt8(ascii: "}"))
    }

    /// Names of receivers as the API lists them.
    static func receivers(_ names: [String]) -> [UInt8] {
        var out: [UInt8] = []
        out.reserveCapacity(64)
        out.append(UInt8(ascii: "["))
        for (i, name) in names.enumerated() {
            out.append(contentsOf: (i > 0 ? ",{\"name\":" : "{\"name\":").utf8)
            JSONWriter.string(name, to: &out)
            out.append(UInt8(ascii: "}"))
        }
        out.append(UInt8(ascii: "]"))
        return out
    }

    /// Appends `"key":"value"`, or `,"key":"value"`.
    static func append(_ key: String, _ value: String, isFirst: Bool = false, to out: inout [UInt8]) {
        if !isFirst { out.append(UInt8(ascii: ",")) }
        JSONWriter.string(key, to: &out)
        out.append(UInt8(ascii: ":"))
        JSONWriter.string(value, to: &out)
    }
}

extension JSONText {
    /// The members that AMServer's own API adds to an unconfirmed alert, with a leading comma.
    static func unconfirmedMembers(resolvingAt end: Timestamp) -> String {
        #","unconfirmed":true,"resolvesAt":"\#(end.apiText())""#
    }
}
