import AMCore

/// Key files and tokens of acknowledgement links.
enum AckLinks {
    static func read(_ input: [UInt8]) {
        let keys = (try? AckKeys(file: input)) ?? (try? AckKeys(file: [UInt8](repeating: 0x6B, count: 32)))
        must(keys != nil, "32 letters are a key")
        must(keys?.link(from: String(decoding: input, as: UTF8.self)) == nil, "a token needs a signature")
    }
}
