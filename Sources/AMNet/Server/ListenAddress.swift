import AMBytes

/// The parts of a listen address in Go's form.
/// Source: Go net `SplitHostPort`, `internetAddrList`.
struct ListenAddress: Equatable {
    /// As it was given.
    var text: String
    /// The host without brackets, or empty for all addresses of this machine.
    var host: String
    /// A number or a service name, or empty for any port.
    var port: String

    /// Parses an address.
    /// - Throws: Go's error message, for example `listen tcp: address bad: missing port in address`.
    init(_ text: String) throws(HTTPServerError) {
        do {
            let parts = try HostPort(text)
            (self.text, host, port) = (text, parts.host, parts.port)
        } catch {
            throw HTTPServerError(.address, "listen tcp: " + error.text)
        }
    }

    /// The port number, 0 if the port is empty, or nil if it is a name.
    /// - Throws: `listen tcp: address 99999: invalid port`.
    func number() throws(HTTPServerError) -> UInt16? {
        if port.isEmpty { return 0 }
        let digits = port.utf8.first == 0x2B || port.utf8.first == 0x2D ? port.dropFirst() : port[...]
        guard !digits.isEmpty, digits.utf8.allSatisfy({ (0x30...0x39).contains($0) }) else { return nil }
        guard let number = Int(port), (0...65_535).contains(number) else {
            throw HTTPServerError(.address, "listen tcp: address \(port): invalid port")
        }
        return UInt16(number)
    }
}
