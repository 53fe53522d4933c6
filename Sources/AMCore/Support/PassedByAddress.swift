/// A member that makes the compiler pass its owner by address.
///
/// Swift copies the bytes of a struct before a mutating method calls one that only reads, and making the
/// struct noncopyable does not change that. The engine has 7 kB. A struct that contains an existential is not
/// copied.
struct PassedByAddress: Sendable {
    private let existential: (any Sendable)? = nil
}
