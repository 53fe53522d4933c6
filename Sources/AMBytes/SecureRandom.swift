internal import CCrypto

/// Unpredictable bytes from the system's libcrypto, for tokens and nonces.
package enum SecureRandom {
    package static func bytes(_ count: Int) -> [UInt8] {
        var out = [UInt8](repeating: 0, count: count)
        guard count > 0 else { return out }
        let made = RAND_bytes(&out, Int32(clamping: count))
        precondition(made == 1, "libcrypto has a source of randomness")
        return out
    }
}
