import AMBytes
import AMConfig
import AMCore
import AMMessages
import AMText
import AMWeb

/// The access file, and the requests that it decides about.
enum AccessFiles {
    /// - Parameter input: The file, a zero byte, and the header lines of a request.
    static func read(_ input: [UInt8]) {
        let parts = input.split(separator: 0, maxSplits: 1, omittingEmptySubsequences: false)
        let address: @Sendable (String) -> IPAddress? = { text in
            IPAddress(text.split(separator: ".").compactMap { UInt8($0) })
        }
        guard let rules = try? AccessFile(dialect: .fallback, address: address).read(Array(parts[0])) else {
            return
        }
        var request = HTTPRequest(method: "POST", target: "/", remote: "127.0.0.1:1")
        for line in parts.dropFirst().joined().split(separator: 0x0A) {
            let field = line.split(
                separator: UInt8(ascii: ":"), maxSplits: 1, omittingEmptySubsequences: false
            )
            .map { String(decoding: $0, as: UTF8.self) }
            request.headers.add(field[0], field.count > 1 ? field[1] : "")
        }
        var gate = WebGate(address: address)
        gate.rules = rules
        for right in AccessRules.Right.allCases {
            guard case .allowed(let caller) = gate.decide(request, needing: .user(right), BasicAuthCache())
            else { continue }
            let including: Set<AccessRules.Right> = right == .page ? [.page, .send] : [right]
            let grants = rules.grants.filter { !$0.rights.isDisjoint(with: including) }
            must(!grants.isEmpty, "a right comes from a grant")
            must(
                caller.name != nil || grants.contains { $0.subjects.contains(.anyone) },
                "a caller without a name has only the rights of anyone")
        }
    }
}
