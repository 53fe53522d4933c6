import AMGossip

/// Packs records into messages of a bounded size.
struct RecordPacker {
    private let header: PeerMessage
    private let size: Int
    private var current: PeerMessage
    private var positions: [UInt16: Int] = [:]
    private var used = 0
    private var full: [PeerMessage] = []
    /// The approximate size of all records in bytes.
    private(set) var bytes = 0
    /// The alerts whose records have only times, because their labels and details exceed the size limit.
    private(set) var tooLong: [Fingerprint] = []

    /// Creates a packer. Every message begins with `header` and is about `size` bytes long.
    init(header: PeerMessage, size: Int) {
        self.header = header
        self.size = size
        current = header
    }

    mutating func add(
        _ entry: borrowing SharedAlert, _ body: AlertBody?, _ registers: some Sequence<AlertRegister>,
        _ origins: borrowing OriginTable
    ) {
        var record = PeerMessage.Record(fingerprint: entry.fingerprint, body: body, registers: [])
        let bodyLength = body?.bytes.count ?? 0
        if bodyLength > PeerMessage.maxBodyBytes {
            record.body = nil
            tooLong.append(entry.fingerprint)
        }
        // Put a large alert into a message of its own. If a peer rejects a message as too long,
        // the other alerts in the same message would be lost too.
        if bodyLength > size, !current.records.isEmpty { close() }
        if record.body != nil { record.detailsAt = entry.detailsAt }
        for register in registers {
            record.registers.append(
                PeerMessage.Register(
                    origin: position(of: register.origin, origins), stamp: register.stamp,
                    details: register.details, times: register.times,
                    followsResolution: register.followsResolution))
        }
        let length = PeerMessage.size(of: record)
        used += length
        bytes += length
        current.records.append(record)
        if used >= size { close() }
    }

    /// Returns all messages.
    mutating func finish() -> [PeerMessage] {
        if !current.records.isEmpty { close() }
        return full
    }

    private mutating func position(of origin: UInt16, _ origins: borrowing OriginTable) -> Int {
        if let known = positions[origin] { return known }
        let position = current.names.count
        current.names.append(origins.name(origin))
        positions[origin] = position
        return position
    }

    private mutating func close() {
        full.append(current)
        current = header
        positions = [:]
        used = 0
    }
}
