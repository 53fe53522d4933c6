internal import AMBytes
package import AMText

/// The content of an acknowledgement link, which allows acknowledging the alerts of one notification.
package struct AckLink: Sendable, Equatable {
    /// The path below the server's URL. The token follows it.
    package static let path = "/ack/"
    /// The suffix after the token in the URL that receives the key presses of a call. Calls need their own
    /// URL, because a POST request to the plain link would acknowledge, whichever key was pressed.
    package static let callPath = "/call"
    /// How long a link is valid, and also the maximum duration of the acknowledgement that it creates.
    package static let lifetime = GoDuration.hours(24)

    /// The hash of the group key, or of `Bundle.groupKey` for a message that combines several groups.
    package var groupHash: UInt64
    package var receiverHash: UInt32
    /// The latest start among the firing alerts of the notification.
    package var latestStart: Timestamp
    /// Has no fraction of a second.
    package var sentAt: Timestamp

    package init(groupHash: UInt64, receiverHash: UInt32, latestStart: Timestamp, sentAt: Timestamp) {
        (self.groupHash, self.receiverHash) = (groupHash, receiverHash)
        (self.latestStart, self.sentAt) = (latestStart, sentAt)
    }

    package static func callURL(base: String, token: String) -> String { base + path + token + callPath }

    package static func hash(receiver: String) -> UInt32 {
        UInt32(truncatingIfNeeded: TextHash.of(receiver))
    }
}

extension AckLink {
    /// Returns nil if all alerts of the notification are resolved or silenced, or if it is a handover notice.
    package init?(_ notification: Notification, sentAt: Timestamp) {
        guard notification.reason != .handover,
            let latest = notification.alerts.filter({ $0.state <= .acknowledged }).map(\.startsAt).max()
        else {
            return nil
        }
        let groupKey = Bundle(notification)?.groupKey ?? notification.groupKey
        self.init(
            groupHash: TextHash.of(groupKey),
            receiverHash: Self.hash(receiver: notification.receiver), latestStart: latest,
            sentAt: Timestamp(seconds: sentAt.seconds))
    }
}

/// The keys of `--web.ack-key-file`. The first signs links, all verify them.
package struct AckKeys: Sendable {
    package struct Invalid: Error, Equatable {
        package var text: String
    }

    /// The minimum length of a key, and the maximum number of keys. Each key costs one HMAC per request.
    private static let minKeyLength = 32
    private static let maxKeyCount = 16
    /// The sizes in bytes of the fields that follow the signature in a token: `groupHash`, `receiverHash`,
    /// the seconds and the nanoseconds of `latestStart`, and the seconds of `sentAt`, all little-endian.
    /// Seconds are counted from the year 1. The last byte is the highest byte of `sentAt`, so the Base64
    /// token ends in a letter. That matters because apps drop a trailing `-` or `_` from a link.
    private static let widths = [8, 4, 5, 4, 5]
    package static let signatureLength = 16
    private static let linkPrefix = "amserver ack 1"

    /// Never empty.
    private var secrets: [[UInt8]] = []

    /// A key that everybody knows, for tokens that never leave a simulation.
    package static let simulated = AckKeys(secrets: [Array("simulated".utf8)])

    private init(secrets: [[UInt8]]) { self.secrets = secrets }

    /// Reads one key from each line that is not blank.
    package init(file bytes: [UInt8]) throws(Invalid) {
        guard let text = String(validating: FileText.unmarked(bytes), as: UTF8.self), !text.utf8.contains(0)
        else {
            throw Invalid(text: "the file is not text; make a key with `openssl rand -hex 32`")
        }
        for (i, line) in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
            .enumerated()
        {
            let key = String(line).trimmingWhiteSpace()
            if key.isEmpty { continue }
            // Reject comments, because a long comment line would otherwise become a key that is easy to
            // guess.
            if key.hasPrefix("#") { throw Invalid(text: "line \(i + 1): the file cannot have comments") }
            guard key.count >= Self.minKeyLength else {
                throw Invalid(text: "line \(i + 1): a key needs at least \(Self.minKeyLength) characters")
            }
            secrets.append(Array(key.utf8))
        }
        guard (1...Self.maxKeyCount).contains(secrets.count) else {
            throw Invalid(text: "the file must have 1 to \(Self.maxKeyCount) keys, and has \(secrets.count)")
        }
    }

    /// A token has 56 characters that need no escaping in a URL.
    package func token(for link: AckLink) -> String {
        let fields = [
            link.groupHash, UInt64(link.receiverHash),
            UInt64(clamping: link.latestStart.seconds - Timestamp.zero.seconds),
            UInt64(clamping: link.latestStart.nanoseconds),
            UInt64(clamping: link.sentAt.seconds - Timestamp.zero.seconds),
        ]
        let content = zip(fields, Self.widths).flatMap { field, width in
            withUnsafeBytes(of: field.littleEndian) { Array($0.prefix(width)) }
        }
        return token(signing: content, prefix: Self.linkPrefix)
    }

    /// Decodes a token. Returns nil if none of the keys has signed it.
    package func link(from token: String) -> AckLink? {
        guard var content = content(of: token, prefix: Self.linkPrefix),
            content.count == Self.widths.reduce(0, +)
        else { return nil }
        let fields = Self.widths.map { width -> UInt64 in
            defer { content.removeFirst(width) }
            return content.prefix(width).reversed().reduce(0) { $0 << 8 | UInt64($1) }
        }
        let origin = Timestamp.zero.seconds
        return AckLink(
            groupHash: fields[0], receiverHash: UInt32(fields[1]),
            latestStart: Timestamp(
                seconds: origin + Int64(fields[2]), nanoseconds: Int32(min(fields[3], 999_999_999))),
            sentAt: Timestamp(seconds: origin + Int64(fields[4])))
    }

    /// - Parameter prefix: Signed together with the content, so a token of one kind is not valid as another
    ///   kind.
    package func token(signing content: [UInt8], prefix: String) -> String {
        Base64.unpaddedURL.encode(Self.signature(of: prefix.utf8 + content, key: secrets[0]) + content)
    }

    /// Returns the content of a token, or nil if none of the keys has signed it with this prefix.
    package func content(of token: String, prefix: String) -> [UInt8]? {
        guard let bytes = try? Base64.unpaddedURL.decode(token), bytes.count > Self.signatureLength else {
            return nil
        }
        let (given, content) = (Array(bytes[..<Self.signatureLength]), Array(bytes[Self.signatureLength...]))
        let isSigned = secrets.contains {
            Digest.equalInConstantTime(Self.signature(of: prefix.utf8 + content, key: $0), given)
        }
        return isSigned ? content : nil
    }

    private static func signature(of message: [UInt8], key: [UInt8]) -> [UInt8] {
        Array(Digest.hmacSHA256(key: key, message: message).prefix(signatureLength))
    }
}
