import Glibc

/// Converts host names to their ASCII (`xn--`) form, with libidn2. The library is loaded for the first name
/// that needs it, and never unloaded. It is not linked, so that only such names depend on it.
/// Source: Go net/http idnaASCII; Unicode UTS #46.
struct InternationalName: Sendable {
    struct Failure: Error, Equatable {
        /// The message for the log. It does not quote the name, which may be a part of a secret URL.
        let text: String

        fileprivate init(_ cause: String) { text = "cannot convert the host name to ASCII: " + cause }
    }

    // Source: idn2.h.
    private typealias Lookup =
        @convention(c) (UnsafePointer<CChar>, UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>, CInt) ->
        CInt
    private typealias ErrorText = @convention(c) (CInt) -> UnsafePointer<CChar>
    private static let transitional: CInt = 4
    private static let nontransitional: CInt = 8

    /// The characters that transitional processing replaces or drops: ß, ẞ, ς and the two joiners.
    private static let deviations: Set<UInt32> = [0xDF, 0x1E9E, 0x3C2, 0x200C, 0x200D]
    private static let system: Result<InternationalName, Failure> = load("libidn2.so.0")

    private let lookup: Lookup
    private let errorText: ErrorText

    /// Returns the ASCII form of a name. An ASCII name is returned as it is, without loading the library.
    static func ascii(_ name: String) throws(Failure) -> String {
        name.utf8.allSatisfy { $0 < 0x80 } ? name : try system.get().convert(name)
    }

    static func load(_ library: String) -> Result<InternationalName, Failure> {
        guard let handle = dlopen(library, RTLD_NOW | RTLD_LOCAL),
            let lookup = dlsym(handle, "idn2_lookup_u8"),
            let errorText = dlsym(handle, "idn2_strerror")
        else {
            let cause: String = dlerror().map { String(cString: $0) } ?? library
            return .failure(
                Failure("libidn2 cannot be loaded (\(cause)): install the package libidn2-0 or libidn2"))
        }
        return .success(
            InternationalName(
                lookup: unsafeBitCast(lookup, to: Lookup.self),
                errorText: unsafeBitCast(errorText, to: ErrorText.self)))
    }

    private func convert(_ name: String) throws(Failure) -> String {
        var output: UnsafeMutablePointer<CChar>?
        defer { free(output) }
        var code: CInt = lookup(name, &output, Self.nontransitional)
        // Go accepts symbols such as emoji, which libidn2 accepts only in transitional processing. That must
        // not be used with a deviation, because `straße` would become `strasse`, which is another host.
        if code != 0, !name.unicodeScalars.contains(where: { Self.deviations.contains($0.value) }) {
            code = lookup(name, &output, Self.transitional)
        }
        guard code == 0, let output else { throw Failure(String(cString: errorText(code))) }
        let converted: String = String(cString: output)
        // libidn2 maps characters such as a full-width slash to delimiters of URLs.
        guard !converted.isEmpty, converted.allSatisfy({ $0.isLetter || $0.isNumber || "-._".contains($0) })
        else { throw Failure("string contains a disallowed character") }
        return converted
    }
}
