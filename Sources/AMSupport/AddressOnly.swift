/// A stored property of this type makes a debug build use its owner in place. In a release build it is empty.
///
/// Unoptimized code copies a whole struct to call a getter from a mutating method, or to capture `self`. For
/// the engine, each copy retains hundreds of references. A struct that contains an existential is only ever
/// passed by address, so these copies are not made.
package struct AddressOnly: Sendable {
    #if DEBUG
        private let existential: (any Sendable)? = nil
    #endif

    package init() {}
}
