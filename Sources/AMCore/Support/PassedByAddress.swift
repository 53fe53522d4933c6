/// A member that makes the compiler pass its owner by address.
///
/// Swift copies the bytes of a struct before a mutating method calls one that only reads, and making the
/// struct noncopyable does not change that. The engine has 7 kB. A struct that contains an existential is not
/// copied, unless a closure captures it: keep such closures out of code that runs for each alert.
struct PassedByAddress: Sendable {
    private let existential: (any Sendable)? = nil
}
