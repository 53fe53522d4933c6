internal import CCrypt

/// Checks passwords against bcrypt hashes with the system's libcrypt.
package enum Bcrypt {
    /// Text that is not a bcrypt hash.
    package struct InvalidHash: Error, Sendable, Equatable {
        /// Go's error message, e.g. `crypto/bcrypt: hashedSecret too short to be a bcrypted password`.
        package let text: String

        init(_ text: String) { self.text = text }
    }

    /// The Base64 alphabet of bcrypt; a character's index is its value. Source: Go bcrypt/base64.go.
    private static let letters = Array(
        "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789".utf8)

    /// Returns the cost of a hash. Also used to validate a hash, but checks only its version, cost and
    /// length.
    /// Source: Go bcrypt.Cost.
    @discardableResult
    package static func cost(ofHash hash: String) throws(InvalidHash) -> Int {
        try parts(of: Array(hash.utf8)).cost
    }

    /// Whether a password matches a hash. Slow by design: about 50 ms at cost 10.
    /// Only the first 72 bytes of the password count; a password with a zero byte matches no hash.
    /// Source: Go bcrypt.CompareHashAndPassword.
    package static func matches(password: String, hash: String) -> Bool {
        // An invalid hash matches no password; it was reported when the configuration was loaded.
        guard let parts = try? parts(of: Array(hash.utf8)), parts.tail.count >= 53 else { return false }
        guard !password.utf8.contains(0) else { return false }
        // Go ignores what follows the salt and the digest, such as the `%` that zsh shows after output without
        // a line break.
        var tail = Array(parts.tail.prefix(53))
        // The last of the salt's 22 characters has four unused bits. Clears them, because libcrypt clears
        // them in the hash that it computes, and the two hashes would otherwise differ.
        guard let last = letters.firstIndex(of: tail[21]) else { return false }
        tail[21] = letters[last & 0x30]
        // libcrypt treats some passwords with non-ASCII bytes differently under older bcrypt versions such as
        // `$2a$`. Go ignores the version, so every hash is checked as `$2b$`.
        let cost = parts.cost < 10 ? "0\(parts.cost)" : "\(parts.cost)"
        return am_crypt_matches(password, "$2b$\(cost)$" + String(decoding: tail, as: UTF8.self))
    }

    /// Splits a hash into its cost and the salt and digest after it.
    private static func parts(of hash: [UInt8]) throws(InvalidHash) -> (cost: Int, tail: [UInt8]) {
        if hash.count < 59 {
            throw InvalidHash("crypto/bcrypt: hashedSecret too short to be a bcrypted password")
        }
        if hash[0] != UInt8(ascii: "$") {
            let found = Unicode.Scalar(hash[0])
            throw InvalidHash(
                "crypto/bcrypt: bcrypt hashes must start with '$', but hashedSecret started with '\(found)'")
        }
        if hash[1] > UInt8(ascii: "2") {
            let found = Unicode.Scalar(hash[1])
            throw InvalidHash(
                "crypto/bcrypt: bcrypt algorithm version '\(found)' requested is newer than current version '2'"
            )
        }
        let start = hash[2] == UInt8(ascii: "$") ? 3 : 4
        let digits = String(decoding: hash[start..<start + 2], as: UTF8.self)
        guard let cost = Int(digits) else {
            throw InvalidHash("strconv.Atoi: parsing \(digits.debugDescription): invalid syntax")
        }
        if cost < 4 || cost > 31 {
            throw InvalidHash("crypto/bcrypt: cost \(cost) is outside allowed inclusive range 4..31")
        }
        return (cost, Array(hash[(start + 3)...]))
    }
}
